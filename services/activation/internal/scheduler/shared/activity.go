package shared

import "sync"

// Activity reports when no identity does some kind of work. The zero value is idle.
type Activity struct {
	mu    sync.Mutex
	count int
	idle  chan struct{}
}

// Begin counts a piece of work until end is called.
func (a *Activity) Begin() (end func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.count++
	if a.count == 1 {
		a.idle = make(chan struct{})
	}
	return func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.count--
		if a.count == 0 {
			close(a.idle)
		}
	}
}

// Busy reports whether there is work. If so, idle is closed as soon as there is none.
func (a *Activity) Busy() (idle <-chan struct{}, busy bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.idle, a.count > 0
}
