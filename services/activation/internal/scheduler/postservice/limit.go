package postservice

import (
	"errors"
	"slices"
	"sync"
)

// errTooManyUnknown closes the oldest connection in favour of a newer one.
var errTooManyUnknown = errors.New("too many unknown post services are connected")

// connectionLimit bounds connections that anybody may open. At the limit the oldest is closed, so
// that old connections cannot block new ones.
type connectionLimit struct {
	max int

	mu  sync.Mutex
	all []*client
}

func (l *connectionLimit) add(c *client) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.all) >= l.max {
		l.all[0].close(errTooManyUnknown)
		l.all = l.all[1:]
	}
	l.all = append(l.all, c)
}

func (l *connectionLimit) remove(c *client) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = slices.DeleteFunc(l.all, func(o *client) bool { return o == c })
}
