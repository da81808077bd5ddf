package postworker

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/post"
)

// delegated has other workers solve the proofs of work of a proof. postdata.Prove verifies them.
type delegated struct {
	s *Service
	// proof is the id of the task.
	proof uint64
}

// Solve implements postdata.PowSolver. Another worker may take the proof of work and never solve it, so this one
// solves it as well while it has nothing else to solve.
func (d *delegated) Solve(ctx context.Context, task post.PowTask) (uint64, error) {
	poll, solved := min(d.s.cfg.Poll, time.Second), make(chan uint64, 1)
	local, ctx := actor.NewGroup(ctx)
	defer local.Stop()
	local.Spawn(func() {
		for actor.Sleep(ctx, poll) == nil {
			if pow, ok := d.s.solveIfIdle(ctx, task); ok {
				solved <- pow
				return
			}
		}
	})
	request := contract.K2PowRequest{Worker: d.s.worker, Task: d.proof, Group: task.Group}
	tick := time.NewTicker(poll)
	defer tick.Stop()
	for {
		reply, err := bus.Request(ctx, d.s.deps.Bus, contract.RequestK2Pow(), request)
		if err != nil {
			d.s.deps.Log.Debug("requesting k2pow failed; retrying", "err", err)
		} else if reply.Pow != nil {
			return *reply.Pow, nil
		}
		select {
		case pow := <-solved:
			return pow, nil
		case <-ctx.Done():
			return 0, ctx.Err()
		case <-tick.C:
		}
	}
}

func (s *Service) solveIfIdle(ctx context.Context, task post.PowTask) (pow uint64, ok bool) {
	if !s.solving.TryLock() {
		return 0, false
	}
	defer s.solving.Unlock()
	pow, err := s.pow.Solve(ctx, task) // other workers may succeed after an error
	return pow, err == nil
}
