package postdata

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestResource_EarliestDeadlineFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &resource{free: 1}
		holder := r.turn(time.Unix(5, 0))
		require.True(t, holder.acquire(t.Context()))
		var order []int64
		wait := func(ctx context.Context, deadline int64) {
			if turn := r.turn(time.Unix(deadline, 0)); turn.acquire(ctx) {
				order = append(order, deadline)
				turn.release()
			}
		}
		cancelled, cancel := context.WithCancel(t.Context())
		go wait(cancelled, 2)
		for _, deadline := range []int64{9, 5, 3, 7, 1} {
			go wait(t.Context(), deadline)
		}
		synctest.Wait()
		cancel()
		synctest.Wait()
		require.True(t, holder.acquire(t.Context()))
		require.Equal(t, []int64{1, 3}, order, "only earlier deadlines pause the holder")
		holder.release()
		synctest.Wait()
		require.Equal(t, []int64{1, 3, 5, 7, 9}, order)
		require.Equal(t, 1, r.free)
	})
}

// slowSolver takes a minute for group 0, and less for each further one.
type slowSolver struct{}

func (slowSolver) Solve(_ context.Context, t post.PowTask) (uint64, error) {
	time.Sleep(time.Minute / time.Duration(t.Group+1))
	return uint64(t.Group), nil
}

func TestProve_UrgentProofOvertakes(t *testing.T) {
	dir, opts := initialized(t)
	synctest.Test(t, func(t *testing.T) {
		scheduler := NewScheduler(1)
		finished := make(chan time.Duration, 3)
		var proofs sync.WaitGroup
		for _, left := range []time.Duration{0, 2 * time.Hour, time.Hour} {
			cfg := ProveConfig{Params: opts.Params, Nonces: 64, Solver: slowSolver{}, Scheduler: scheduler}
			if left > 0 {
				cfg.Deadline = time.Now().Add(left)
			}
			proofs.Go(func() {
				if _, _, err := Prove(t.Context(), At(dir), wire.Hash32{}, cfg); err != nil {
					t.Error(err)
				}
				finished <- left
			})
			time.Sleep(time.Second)
		}
		require.True(t, scheduler.Proving())
		proofs.Wait()
		require.Equal(t, []time.Duration{time.Hour, 2 * time.Hour, 0}, []time.Duration{
			<-finished, <-finished, <-finished,
		})
		require.False(t, scheduler.Proving())
	})
}

func TestProve_SolvesRemotelyInParallel(t *testing.T) {
	dir, opts := initialized(t)
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		proof, _, err := Prove(t.Context(), At(dir), wire.Hash32{}, ProveConfig{
			Params: opts.Params, Nonces: 64, Solver: slowSolver{}, RemotePows: 4,
		})
		require.NoError(t, err)
		require.Equal(t, time.Minute, time.Since(began))
		require.EqualValues(t, post.NonceGroup(proof.Nonce), proof.Pow, "solutions arrived in reverse order")
	})
}

// hourSolver needs an hour without an interruption.
type hourSolver struct{ solving atomic.Int32 }

func (s *hourSolver) Solve(ctx context.Context, _ post.PowTask) (uint64, error) {
	s.solving.Add(1)
	defer s.solving.Add(-1)
	select {
	case <-time.After(time.Hour):
	case <-ctx.Done():
	}
	return 0, ctx.Err()
}

func TestProve_PausesAndResumes(t *testing.T) {
	dir, opts := initialized(t)
	opts.Params.K2 = 20 // more than a batch has
	synctest.Test(t, func(t *testing.T) {
		solver, scheduler, result := new(hourSolver), NewScheduler(1), make(chan error, 1)
		var scanning sync.Once
		cfg := ProveConfig{Params: opts.Params, Nonces: 16, Solver: solver, Scheduler: scheduler,
			Progress: func(_ Pass, read uint64) {
				if read > 0 {
					scanning.Do(func() { scheduler.SetPaused(true) })
				}
			}}
		go func() {
			_, _, err := Prove(t.Context(), At(dir), wire.Hash32{}, cfg)
			result <- err
		}()
		for _, paused := range []bool{false, true, true, false} {
			scheduler.SetPaused(paused)
			synctest.Wait()
			require.Equal(t, paused, solver.solving.Load() == 0)
		}
		time.Sleep(1000 * time.Hour) // of virtual time
		require.Empty(t, result, "it was paused in the scan")
		waiting, cancel := context.WithTimeout(t.Context(), 1000*time.Hour)
		defer cancel()
		_, _, err := Prove(waiting, At(dir), wire.Hash32{1}, cfg)
		require.ErrorIs(t, err, ErrCanceled, "a new proof waits, too")
		scheduler.SetPaused(false)
		require.NoError(t, <-result)
	})
}
