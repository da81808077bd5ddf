package postworker

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

func TestLane_AsksAfterAJobUnlessItHasAllProofs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		asksAtOnce := func(kind contract.TaskKind, idle bool) bool {
			l := &lane{kind: kind}
			l.idle.Store(idle)
			began := time.Now()
			l.noteJobEnded()
			require.NoError(t, l.notified.Sleep(t.Context(), time.Minute))
			return time.Since(began) == 0
		}
		require.False(t, asksAtOnce(contract.PostProve, true))
		require.True(t, asksAtOnce(contract.PostProve, false))
		require.True(t, asksAtOnce(contract.PostCheck, true))
	})
}

func TestLane_AsksOnlyAfterANoticeOrAFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := start(t, "", func(c *Config, _ *Deps) { c.Poll, c.Network.LayerDuration = 0, 5*time.Minute })
		defer w.stop()
		requestsAfter := func(d time.Duration) int {
			time.Sleep(d)
			synctest.Wait()
			w.queue.mu.Lock()
			defer w.queue.mu.Unlock()
			return len(w.queue.requests)
		}
		require.Equal(t, 1, requestsAfter(4*time.Minute))
		w.queue.acquireErr = bus.Unavailable
		w.queue.notices <- contract.WorkerNotice{Work: contract.TaskKinds()}
		require.Equal(t, 2, requestsAfter(0))
		require.Equal(t, 3, requestsAfter(time.Second))
		require.Equal(t, 3, requestsAfter(4*time.Minute))
		require.Equal(t, 4, requestsAfter(time.Minute), "once in a layer")
	})
}

func TestLane_AsksForManyProofsAtOnceAfterItWasFull(t *testing.T) {
	l := newLanes([]contract.TaskKind{contract.PostProve})[0]
	held, requests := 0, 0
	for open := 20_000; open > 0; held-- { // each proof that ends wakes the lane
		if !l.awaitsRoom(held) {
			taken := min(open, l.maxJobs-held)
			open, held, requests = open-taken, held+taken, requests+1
			l.awaitsRoom(held)
		}
	}
	require.Equal(t, 13, requests)
}

func TestLane_IsWokenByTheJobsThatItWaitsFor(t *testing.T) {
	s, first, second := &Service{running: newRunning()}, new(disk), new(disk)
	jobOn := func(d *disk, id uint64, kind contract.TaskKind) *job {
		return &job{task: &contract.Task{ID: id, Kind: kind}, mount: mount{disk: d}}
	}
	s.running.add(jobOn(first, 1, contract.PostProve))
	s.running.add(jobOn(second, 2, contract.PostRehearse))
	require.Empty(t, s.kindsWaitingFor(jobOn(first, 3, contract.PostProve)), "its disk has another proof")
	require.Equal(t, contract.TaskKinds(), s.kindsWaitingFor(jobOn(second, 4, contract.PostProve)))
	require.Equal(t, []contract.TaskKind{contract.PostCheck, contract.K2Pow},
		s.kindsWaitingFor(jobOn(second, 2, contract.PostRehearse)))
	require.Empty(t, s.kindsWaitingFor(jobOn(second, 5, contract.PostCheck)))
}
