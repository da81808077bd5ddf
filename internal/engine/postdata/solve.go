package postdata

import (
	"context"
	"fmt"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/post"
)

// solve solves the proofs of work that the pass lacks.
func (p *prover) solve(ctx context.Context) (err error) {
	p.progress(p.work.pass(), 0)
	from, to := uint32(len(p.work.Pows)), post.NonceGroup(p.work.End)
	if p.cfg.RemotePows > 0 {
		err = p.solveRemotely(ctx, from, to)
	} else {
		err = p.solveLocally(ctx, from, to)
	}
	if ctx.Err() != nil {
		return canceled(ctx)
	}
	return err
}

func (p *prover) solveLocally(ctx context.Context, from, to uint32) error {
	cores := p.cfg.Scheduler.pow.turn(p.cfg.Deadline)
	defer cores.until(ctx)()
	for group := from; group < to && cores.acquire(ctx); group++ {
		pow, err := p.solveGroup(ctx, group)
		if err != nil {
			return err
		}
		p.solved(pow)
	}
	return nil
}

func (p *prover) solveRemotely(ctx context.Context, from, to uint32) error {
	requests, ctx := actor.NewGroup(ctx)
	requests.SetLimit(p.cfg.RemotePows)
	var mu sync.Mutex
	found, next := make(map[uint32]uint64), from
	for group := from; group < to && ctx.Err() == nil; group++ {
		requests.Go(func() error {
			pow, err := p.solveGroup(ctx, group)
			if err != nil {
				return err
			}
			mu.Lock()
			defer mu.Unlock()
			found[group] = pow
			for pow, ok := found[next]; ok; pow, ok = found[next] {
				p.solved(pow)
				next++
			}
			return nil
		})
	}
	return requests.Wait()
}

func (p *prover) solveGroup(ctx context.Context, group uint32) (uint64, error) {
	task := post.PowTask{
		Group: uint8(group), Challenge: [8]byte(p.challenge[:8]), NodeID: p.meta.NodeID, Difficulty: p.scaled,
	}
	pow, err := p.cfg.Solver.Solve(ctx, task)
	if err == nil && p.cfg.Pow != nil {
		var ok bool
		if ok, err = task.Check(p.cfg.Pow, pow); err == nil && !ok {
			err = fmt.Errorf("%d is no solution", pow)
		}
	}
	if err != nil {
		return 0, fmt.Errorf("solve pow of nonce group %d: %w", group, err)
	}
	return pow, nil
}

// solved records the solution of the next group.
func (p *prover) solved(pow uint64) {
	p.work.Pows = append(p.work.Pows, pow)
	p.progress(p.work.pass(), 0)
	p.save(p.cfg.SaveEvery)
}
