package shared

import (
	"sync"
	"time"
)

// Duties measures whether identities get done what must be done by a deadline. The zero value has no duty.
type Duties struct {
	mu      sync.Mutex
	pending int
	// lastProgress is when a duty was last fulfilled, or when the first of the pending ones began.
	lastProgress time.Time
}

// Duty is one of the Duties. It is safe for concurrent use.
type Duty struct {
	all   *Duties
	ended bool // guarded by the lock of all
}

// Begin returns a duty that is pending until Fulfil or End.
func (d *Duties) Begin() *Duty {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.pending == 0 {
		d.lastProgress = time.Now()
	}
	d.pending++
	return &Duty{all: d}
}

// StalledFor returns for how long duties have been pending while none was fulfilled.
func (d *Duties) StalledFor() time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.pending == 0 {
		return 0
	}
	return time.Since(d.lastProgress)
}

// Fulfil ends the duty with a success.
func (d *Duty) Fulfil() {
	d.End()
	d.all.mu.Lock()
	defer d.all.mu.Unlock()
	d.all.lastProgress = time.Now()
}

// End ends the duty, unless it has ended.
func (d *Duty) End() {
	d.all.mu.Lock()
	defer d.all.mu.Unlock()
	if !d.ended {
		d.ended = true
		d.all.pending--
	}
}
