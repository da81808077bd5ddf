package postdata

import (
	"cmp"
	"context"
	"slices"
)

// ChoreKind says how work that is no proof uses a disk. Among the kinds that take turns, the lowest value goes first.
type ChoreKind int

const (
	// Light work leaves its disk mostly idle, because it is short, or an engine or a rate sets its pace. It takes no
	// turn, and waits only for proofs.
	Light ChoreKind = iota
	// Verifying reads a whole copy. It goes first, because it ends a move, and files may be hidden meanwhile.
	Verifying
	// Copying writes the labels of another disk.
	Copying
	// Checking reads labels at random places, which can take weeks.
	Checking
)

// Chore is work on a physical device that is no proof (docs/design/storage.md). It pauses while the device has a proof.
// One chore at a time has the turn, because several would make the device seek. It is safe for concurrent use.
type Chore struct {
	scheduler *Scheduler
	disk      *disk
	kind      ChoreKind
}

// NewChore returns a chore that holds nothing yet. The caller must call Release at its end.
func (s *Scheduler) NewChore(device string, kind ChoreKind) *Chore {
	s.mu.Lock()
	defer s.mu.Unlock()
	return &Chore{scheduler: s, disk: s.disk(device), kind: kind}
}

// Await returns when the chore may use its device, or when ctx has ended. A chore calls it before each access, so more
// urgent work waits for one access at most.
func (c *Chore) Await(ctx context.Context) {
	for ctx.Err() == nil {
		granted, changed := c.request()
		if granted {
			return
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
	c.Release()
}

// request queues the chore unless it is queued, and reports whether it may go on.
func (c *Chore) request() (granted bool, changed <-chan struct{}) {
	c.scheduler.mu.Lock()
	defer c.scheduler.mu.Unlock()
	d := c.disk
	if c.kind != Light && !slices.Contains(d.chores, c) {
		d.chores = append(d.chores, c)
		slices.SortStableFunc(d.chores, func(a, b *Chore) int { return cmp.Compare(a.kind, b.kind) })
	}
	isNext := c.kind == Light || d.chores[0] == c
	return isNext && len(d.parts) == 0, d.freed
}

// Release leaves the device to other chores until the next Await. A chore calls it before it waits for anything else.
func (c *Chore) Release() {
	c.scheduler.locked(func() {
		if i := slices.Index(c.disk.chores, c); i >= 0 {
			c.disk.chores = slices.Delete(c.disk.chores, i, i+1)
			c.disk.wakeChores()
		}
	})
}

// MaySupply reports whether a copy may read from a device now. A copy takes no turn at its source, so two copies in
// opposite directions cannot wait for each other, and a reader on another machine can hold nothing here.
func (s *Scheduler) MaySupply(device string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	d := s.disk(device)
	isVerifying := len(d.chores) > 0 && d.chores[0].kind == Verifying
	return len(d.parts) == 0 && !isVerifying
}

// wakeChores has the waiting chores ask again. The caller holds the mutex.
func (d *disk) wakeChores() {
	close(d.freed)
	d.freed = make(chan struct{})
}
