package postservice

import (
	"context"
	"maps"
	"sync"

	"github.com/smeshery/smeshery/internal/contract"
)

// racingAttempt is the attempt of a task that a post-service does not own, but proves in a race with a post-worker.
const racingAttempt = 0

// runningProofs are the proofs that post-services are working on, by the IDs of their tasks.
type runningProofs struct {
	mu   sync.Mutex
	stop map[uint64]context.CancelCauseFunc
	all  map[uint64]contract.Heartbeat
}

func newRunningProofs() *runningProofs {
	return &runningProofs{stop: make(map[uint64]context.CancelCauseFunc), all: make(map[uint64]contract.Heartbeat)}
}

// add registers a proof. It returns false for a racing attempt at a task that is in progress already.
func (p *runningProofs) add(t *contract.Task, cancel context.CancelCauseFunc) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, ok := p.all[t.ID]; ok && t.Attempt == racingAttempt {
		return false
	}
	p.stop[t.ID] = cancel
	p.all[t.ID] = contract.Heartbeat{ID: t.ID, Attempt: t.Attempt}
	return true
}

// snapshot returns a function that reports whether a task was in progress at this call.
func (p *runningProofs) snapshot() func(contract.Task) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	all := maps.Clone(p.all)
	return func(t contract.Task) bool { return all[t.ID].ID == t.ID }
}

func (p *runningProofs) remove(t *contract.Task) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.all[t.ID].Attempt == t.Attempt {
		delete(p.stop, t.ID)
		delete(p.all, t.ID)
	}
}

func (p *runningProofs) heartbeats() []contract.Heartbeat {
	p.mu.Lock()
	defer p.mu.Unlock()
	out := make([]contract.Heartbeat, 0, len(p.all))
	for _, b := range p.all {
		if b.Attempt != racingAttempt {
			out = append(out, b)
		}
	}
	return out
}

// stopProved cancels the racing proofs whose tasks are no longer among the open tasks.
func (p *runningProofs) stopProved(tasks []contract.Task) {
	open := make(map[uint64]bool, len(tasks))
	for i := range tasks {
		open[tasks[i].ID] = true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for id, b := range p.all {
		if b.Attempt == racingAttempt && !open[id] {
			p.stop[id](errProved)
		}
	}
}

func (p *runningProofs) stopAll(ids []uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, id := range ids {
		if cancel := p.stop[id]; cancel != nil {
			cancel(errNotNeeded)
		}
	}
}
