package workerport

import (
	"sync"

	"golang.org/x/sync/semaphore"
)

// turns limits the open requests of each subject, so that a flood of one subject delays no other.
type turns struct {
	perSubject int64

	mu       sync.Mutex
	subjects map[string]*semaphore.Weighted
}

func newTurns(perSubject int64) *turns {
	return &turns{perSubject: perSubject, subjects: make(map[string]*semaphore.Weighted)}
}

func (t *turns) of(subject string) *semaphore.Weighted {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.subjects[subject] == nil {
		t.subjects[subject] = semaphore.NewWeighted(t.perSubject)
	}
	return t.subjects[subject]
}
