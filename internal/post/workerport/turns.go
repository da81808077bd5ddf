package workerport

import (
	"sync"

	"golang.org/x/sync/semaphore"
)

// turns limits the open requests of each method, so that a flood of one method delays no other.
type turns struct {
	perMethod int64

	mu      sync.Mutex
	methods map[string]*semaphore.Weighted
}

func newTurns(perMethod int64) *turns {
	return &turns{perMethod: perMethod, methods: make(map[string]*semaphore.Weighted)}
}

func (t *turns) of(method string) *semaphore.Weighted {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.methods[method] == nil {
		t.methods[method] = semaphore.NewWeighted(t.perMethod)
	}
	return t.methods[method]
}
