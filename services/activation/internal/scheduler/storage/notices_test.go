package storage

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// offered returns the kinds of which one call of Reap notifies a worker.
func (q *testQueue) offered(t *testing.T) (kinds []contract.TaskKind) {
	t.Helper()
	notices := make(chan contract.WorkerNotice, 16)
	following, ctx := actor.NewGroup(t.Context())
	defer following.Stop()
	following.Spawn(func() { _ = q.Follow(ctx, worker("waiting"), func(n contract.WorkerNotice) { notices <- n }) })
	<-notices // the first notice names all kinds
	require.NoError(t, q.Reap(t.Context()))
	q.Notify(contract.WorkerNotice{DiskRequested: true}) // it marks the end
	for notice := range notices {
		kinds = append(kinds, notice.Work...)
		if notice.DiskRequested {
			break
		}
	}
	return kinds
}

func TestReap_OffersATaskOnceWhenItBecomesDue(t *testing.T) {
	q := queue(t, Config{})
	q.mount(t, "w:a", contract.DiskStatus{}, data(1))
	q.submit(t, contract.PostProve, challenge(1))
	requireOfferedAfter := func(d time.Duration, cause string) *claim {
		require.Empty(t, q.offered(t), cause)
		q.clock.Advance(d + time.Millisecond)
		require.Equal(t, []contract.TaskKind{contract.PostProve}, q.offered(t), cause)
		require.Empty(t, q.offered(t), cause)
		return q.takeAll(t, contract.PostProve, 1, "w:a")[0]
	}
	require.NotEmpty(t, q.offered(t), "its notification may have been lost")

	retry := q.takeAll(t, contract.PostProve, 1, "w:a")[0].end(contract.TaskRetry, "the disk is full")
	retry.Delay = uint64(tasks.MaxDelay.Milliseconds())
	require.NoError(t, q.Finish(t.Context(), retry))
	requireOfferedAfter(tasks.MaxDelay, "a retry")
	proof := requireOfferedAfter(contract.WorkerTimeout, "a lost worker")

	require.Error(t, q.Finish(t.Context(), done(proof, proofOf(data(1), forged))))
	q.offered(t)
	requireOfferedAfter(time.Minute, "an invalid result")
}

func TestReap_OffersAnInitializationAfterTheProofOfItsIdentity(t *testing.T) {
	q := queue(t, Config{})
	q.mount(t, "w:a", contract.DiskStatus{}, data(1))
	q.submit(t, contract.PostProve, challenge(1))
	proof := q.takeAll(t, contract.PostProve, 1, "w:a")[0]
	q.submit(t, contract.PostInit, protobuf.MustMarshal(&contract.PostInitInput{Units: 2}))
	q.offered(t)
	require.NoError(t, q.Finish(t.Context(), done(proof, proofOf(data(1), 1))))
	require.Equal(t, []contract.TaskKind{contract.PostInit}, q.offered(t))
}

func TestFollow_HearsOfTheTasksOfAnotherReplica(t *testing.T) {
	q := queue(t, Config{})
	replica := New(q.db, q.bus, fakeVerifier{}, q.cfg, q.log, nil)
	require.NoError(t, replica.Serve(t.Context()))
	notices := make(chan contract.WorkerNotice, 16)
	following, ctx := actor.NewGroup(t.Context())
	defer following.Stop()
	following.Spawn(func() {
		_ = replica.Follow(ctx, withRole("cores", contract.K2PowRole), func(n contract.WorkerNotice) { notices <- n })
	})
	expected := contract.WorkerNotice{Work: []contract.TaskKind{contract.K2Pow}}
	require.Equal(t, expected, <-notices, "it may have missed some")
	q.submit(t, contract.PostCheck, nil)
	q.submit(t, contract.K2Pow, nil)
	require.Equal(t, expected, <-notices)
}
