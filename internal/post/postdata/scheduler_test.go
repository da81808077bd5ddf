package postdata

import (
	"context"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/pkg/network"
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
			Params: opts.Params, Nonces: 64, Remote: slowSolver{}, RemotePows: 4,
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

func TestProve_HoldsNothingWhileItWaits(t *testing.T) {
	dir, opts := initialized(t)
	synctest.Test(t, func(t *testing.T) {
		scheduler := NewScheduler(32)
		ctx, cancel := context.WithCancel(t.Context())
		var proofs sync.WaitGroup
		device, err := hostos.Device(dir)
		require.NoError(t, err)
		// It holds the disk until the test ends: otherwise a proof could get its turn before its cancellation.
		go func() {
			_, _ = scheduler.Run(t.Context(), Job{Devices: map[string]uint64{device: 1}, Nonces: 16}, new(reading))
		}()
		synctest.Wait()
		for range 192 {
			proofs.Go(func() {
				_, _, err := Prove(ctx, At(dir), wire.Hash32{}, ProveConfig{
					Params: opts.Params, Nonces: 16, Solver: trivialSolver{}, Scheduler: scheduler,
					Progress: func(_ Pass, read uint64) { assert.Zero(t, read) },
				})
				assert.ErrorIs(t, err, ErrCanceled)
			})
		}
		synctest.Wait()
		files, _ := filepath.Glob("/proc/self/fd/*")
		for _, file := range files {
			target, _ := os.Readlink(file)
			assert.NotContains(t, target, dir)
		}
		cancel()
		proofs.Wait()
	})
}

// reading is work that needs its disk for an hour.
type reading struct{ done time.Duration }

func (*reading) Missing(uint32) []uint32                   { return nil }
func (*reading) Solve(context.Context, uint32, bool) error { return nil }
func (*reading) EndPass() (uint32, error)                  { return 16, nil }

func (r *reading) Read(ctx context.Context, _ *Turn) (bool, error) {
	began := time.Now()
	err := actor.Sleep(ctx, time.Hour-r.done)
	r.done += time.Since(began)
	return err == nil, err
}

func TestScheduler_OrdersTheProofsOfADisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		scheduler, began := NewScheduler(1), time.Now()
		deadlines := []time.Time{
			{}, began.Add(-time.Hour), began.Add(12 * time.Hour), began.Add(12*time.Hour - time.Second),
			began.Add(6 * time.Hour),
		}
		ended := make([]float64, len(deadlines))
		var proofs sync.WaitGroup
		for i, deadline := range deadlines {
			proofs.Go(func() {
				job := Job{Devices: map[string]uint64{"sda": 1}, Nonces: 16, Deadline: deadline}
				cost, err := scheduler.Run(t.Context(), job, new(reading))
				assert.NoError(t, err)
				assert.Equal(t, time.Hour, cost.Reading)
				ended[i] = time.Since(began).Hours()
			})
			time.Sleep(time.Second)
		}
		proofs.Wait()
		require.InDeltaSlice(t, []float64{5, 4, 2, 3, 1}, ended, 0.01)
	})
}

func TestProve_SolvesWhatOtherMachinesDoNot(t *testing.T) {
	dir, opts := initialized(t)
	synctest.Test(t, func(t *testing.T) {
		var cost Cost
		remote := new(hourSolver)
		_, _, err := Prove(t.Context(), At(dir), wire.Hash32{}, ProveConfig{
			Params: opts.Params, Nonces: 64, Solver: slowSolver{}, Remote: remote, RemotePows: 2,
			Finished: func(c Cost) { cost = c },
		})
		require.NoError(t, err)
		require.Zero(t, remote.solving.Load())
		require.Equal(t, 125*time.Second, cost.K2Pow)
		require.Equal(t, [2]uint32{64, 1}, [2]uint32{cost.Nonces, cost.Passes})
		require.Positive(t, cost.Bytes)
		require.NotEmpty(t, cost.Device)
	})
}

// growing is work for which a new choice of nonces would add a group just after it had all.
type growing struct {
	reading
	asked atomic.Int32
}

func (g *growing) Missing(uint32) []uint32 { return make([]uint32, g.asked.Add(1)-1) }

func TestScheduler_AddsNoNoncesToASolvedPass(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		work := new(growing)
		_, err := NewScheduler(1).Run(t.Context(), Job{
			Devices: map[string]uint64{"sda": 1}, Model: forecast.New(network.Mainnet().Post), Local: true, Remote: 1,
		}, work)
		require.NoError(t, err)
		require.EqualValues(t, 1, work.asked.Load())
	})
}

// deadDisk is the work of a proof that has its k2pow, and cannot read.
type deadDisk struct{ Work }

func (deadDisk) Missing(uint32) []uint32 { return nil }

func (deadDisk) Read(context.Context, *Turn) (bool, error) { return false, os.ErrClosed }

func TestScheduler_ForgetsAFailureAfterItsGap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, now := NewScheduler(1), time.Now()
		_, err := s.Run(t.Context(), Job{
			Devices: map[string]uint64{"a": 1}, Deadline: now.Add(12 * time.Hour), Nonces: 16, Local: true,
		}, deadDisk{})
		require.ErrorIs(t, err, os.ErrClosed)
		require.True(t, s.disks[0].needOf(new(job), now.Add(11*time.Hour)).failed)
		require.False(t, s.disks[0].needOf(new(job), now.Add(13*time.Hour)).failed)
	})
}
