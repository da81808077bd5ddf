package diskwatch

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// rereadTimeout is how long after the start of a read its callers go on with the previous result.
const rereadTimeout = time.Second

// LastValid is for small files that are replaced while the process runs, such as keys. The returned function calls
// read, and returns its last result without an error, because reading fails for a moment during each replacement. The
// first read must succeed.
//
// Concurrent callers share one read. If it hangs, they get the previous result, and later callers do not wait at all.
func LastValid[T any](read func() (T, error)) (func() T, error) {
	first, err := read()
	if err != nil {
		return nil, err
	}
	r := &rereader[T]{read: read}
	r.last.Store(&first)
	return func() T {
		<-r.startOrJoin()
		return *r.last.Load()
	}, nil
}

type rereader[T any] struct {
	read func() (T, error)
	last atomic.Pointer[T]

	mu sync.Mutex
	// running is nil between reads.
	running <-chan struct{}
}

// startOrJoin returns a channel that is closed when the current read has ended or timed out.
func (r *rereader[T]) startOrJoin() <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.running != nil {
		return r.running
	}
	waiting, release := context.WithTimeout(context.Background(), rereadTimeout)
	r.running = waiting.Done()
	actor.Detach(r.update, func(error) {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.running = nil
		release()
	})
	return r.running
}

func (r *rereader[T]) update() error {
	current, err := r.read()
	if err == nil {
		r.last.Store(&current)
	}
	return err
}
