package quota

import "sync"

// Quota is a resource that holders share. It is safe for concurrent use.
type Quota[Holder comparable] struct {
	mu   sync.Mutex
	free int64
	held map[Holder]int64
}

// New returns a quota of a size.
func New[Holder comparable](size int64) *Quota[Holder] {
	return &Quota[Holder]{free: size, held: make(map[Holder]int64)}
}

// Acquire returns false if the holder would hold more than it leaves free.
func (q *Quota[Holder]) Acquire(h Holder, n int64) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.held[h]+n > q.free-n {
		return false
	}
	q.held[h] += n
	q.free -= n
	return true
}

// Release returns what a holder has acquired.
func (q *Quota[Holder]) Release(h Holder, n int64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.free += n
	q.held[h] -= n
	if q.held[h] == 0 {
		delete(q.held, h)
	}
}
