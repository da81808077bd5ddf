package postworker

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// debounce is how long changes are collected for one request: the nonce groups of a pass arrive one by one.
const debounce = 100 * time.Millisecond

// clusterPow has k2pow workers solve the proofs of work of a proof. postdata.Prove verifies them. It sends a request
// when the nonce groups that it waits for have changed, and is notified of each solution.
type clusterPow struct {
	s         *Service
	task      uint64
	node      wire.NodeID
	challenge [8]byte
	changed   actor.Signal

	mu      sync.Mutex
	waiting map[uint8]chan uint64
}

// delegates has the remote solvers of the proofs in progress, by identity. An identity may have several proofs.
type delegates struct {
	mu sync.Mutex
	of map[wire.NodeID][]*clusterPow
}

// add registers a solver, so that it gets the solutions for its identity until remove is called.
func (all *delegates) add(d *clusterPow) (remove func()) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.of == nil {
		all.of = make(map[wire.NodeID][]*clusterPow)
	}
	all.of[d.node] = append(all.of[d.node], d)
	return func() {
		all.mu.Lock()
		defer all.mu.Unlock()
		all.of[d.node] = slices.DeleteFunc(all.of[d.node], func(other *clusterPow) bool { return other == d })
		if len(all.of[d.node]) == 0 {
			delete(all.of, d.node)
		}
	}
}

func (all *delegates) deliver(solution contract.K2PowSolution) {
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, d := range all.of[solution.Node] {
		d.deliver(solution)
	}
}

// delegate returns the remote solver of a proof, which works until stop is called.
func (s *Service) delegate(ctx context.Context, t *contract.Task, challenge wire.Hash32) (d *clusterPow, stop func()) {
	d = &clusterPow{
		s: s, task: t.ID, node: t.Node, challenge: [8]byte(challenge[:8]),
		waiting: make(map[uint8]chan uint64),
	}
	remove := s.delegates.add(d)
	requests, ctx := actor.NewGroup(ctx)
	requests.Spawn(func() { d.run(ctx) })
	return d, func() { remove(); requests.Stop() }
}

// Solve implements postdata.PowSolver.
func (d *clusterPow) Solve(ctx context.Context, task post.PowTask) (uint64, error) {
	solved := make(chan uint64, 1)
	d.change(func() { d.waiting[task.Group] = solved })
	select {
	case pow := <-solved:
		return pow, nil
	case <-ctx.Done():
		d.change(func() { delete(d.waiting, task.Group) })
		return 0, ctx.Err()
	}
}

func (d *clusterPow) change(f func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f()
	d.changed.Notify()
}

func (d *clusterPow) deliver(solution contract.K2PowSolution) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if solved, ok := d.waiting[solution.Group]; ok && solution.Challenge == d.challenge {
		solved <- solution.Pow
		delete(d.waiting, solution.Group)
	}
}

// run sends the queue the nonce groups that the proof waits for, whenever they change, until ctx ends. While groups
// are open it also repeats the request now and then, because the notification of a solution may be lost.
func (d *clusterPow) run(ctx context.Context) {
	repeatAfter := actor.Never // while the queue has no open group
	for d.changed.Sleep(ctx, repeatAfter) == nil && actor.Sleep(ctx, debounce) == nil {
		groups := d.groups()
		if len(groups) == 0 && repeatAfter == actor.Never {
			continue
		}
		reply, err := d.s.deps.Queue.RequestK2Pow(ctx, d.s.worker, contract.K2PowRequest{Task: d.task, Groups: groups})
		for _, solution := range reply.Solutions {
			d.deliver(solution)
		}
		switch {
		case err != nil:
			d.s.deps.Log.Debug("requesting k2pow failed; retrying", "err", err)
			repeatAfter = min(d.s.cfg.Poll, requestBackoff.Max)
		case len(groups) > len(reply.Solutions):
			repeatAfter = min(d.s.cfg.Poll, time.Minute)
		default:
			repeatAfter = actor.Never
		}
	}
}

// groups returns the nonce groups that are needed, and includes all changes that were notified.
func (d *clusterPow) groups() []uint8 {
	d.mu.Lock()
	defer d.mu.Unlock()
	select {
	case <-d.changed.C():
	default:
	}
	return slices.Sorted(maps.Keys(d.waiting))
}
