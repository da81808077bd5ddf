package actor

import (
	"errors"
	"fmt"
	"sync"
	"time"
)

// ErrOverdue means that a step of some work has not ended in its time.
var ErrOverdue = errors.New("work is overdue")

// Deadlines has the steps of work that are in progress, each with the time by which it should have ended. It cancels
// nothing. It lets others notice a step that hangs, whatever the cause, and also if the step ignores its context.
//
// The zero value is ready for use, and nil watches nothing. It is safe for concurrent use.
type Deadlines struct {
	mu    sync.Mutex
	steps map[*step]struct{}
}

type step struct {
	name     string
	deadline time.Time
}

// Begin watches a step that should take no longer than limit, until end is called.
func (d *Deadlines) Begin(name string, limit time.Duration) (end func()) {
	if d == nil {
		return func() {}
	}
	begun := &step{name: name, deadline: time.Now().Add(limit)}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.steps == nil {
		d.steps = make(map[*step]struct{})
	}
	d.steps[begun] = struct{}{}
	return func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		delete(d.steps, begun)
	}
}

// Overdue returns ErrOverdue if a deadline has passed more than grace ago. It names the step with the earliest
// deadline, which is the most likely cause of the others.
func (d *Deadlines) Overdue(grace time.Duration) error {
	if d == nil {
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	var earliest *step
	for s := range d.steps {
		if earliest == nil || s.deadline.Before(earliest.deadline) {
			earliest = s
		}
	}
	if earliest == nil || time.Since(earliest.deadline) <= grace {
		return nil
	}
	late := time.Since(earliest.deadline).Round(time.Second)
	return fmt.Errorf("%w: %s should have finished %s ago", ErrOverdue, earliest.name, late)
}
