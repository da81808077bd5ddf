package fetching

import (
	"errors"
	"fmt"
	"sync/atomic"

	"golang.org/x/sync/semaphore"
)

var (
	errMemory = errors.New("too many received bytes are not validated yet")
	// errCrowded is an errMemory that ends by itself, when other objects have been validated.
	errCrowded = fmt.Errorf("%w; others are ahead", errMemory)
)

// memory is held by received objects until they are validated.
type memory struct {
	*semaphore.Weighted
	limit int64
	// pinned is held by objects that wait for their dependencies. Those must not wait for it in turn.
	pinned atomic.Int64
}

// grow acquires n more bytes for a response that has size bytes.
func (m *memory) grow(size, n int64) error {
	switch {
	case m.TryAcquire(n):
		return nil
	case size+n+m.pinned.Load() > m.limit:
		return errMemory
	}
	return errCrowded
}
