package diskwatch

import (
	"container/list"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// call is a system call in progress.
type call struct {
	dir   string
	began time.Time
	// mounts returns what was mounted at dir when the call became slow.
	mounts func() string
	// queued returns whether the call waited behind a read when it became slow.
	queued func() bool
	read   bool
	// late is set when a Run has seen the call take a timeout.
	late     atomic.Bool
	detached atomic.Bool

	entry *list.Element
	slow  *time.Timer
}

// readTimeouts is the patience with a bad sector. A desktop drive retries it until Linux has reset the drive six times,
// after 30 seconds each.
const readTimeouts = 8

// calls has the oldest call first. Thousands of Runs look at it at each poll, and need only its overdue calls.
var calls struct {
	sync.Mutex
	all list.List
}

// Call marks a system call on a directory or its files, or a few of them, until done is called.
func Call(dir string) (done func()) { return begin(dir, false).end }

// Read is Call for a read that may meet a bad sector. It may take several timeouts, and done reports whether it took
// more than one.
func Read(dir string) (done func() (late bool)) {
	c := begin(dir, true)
	return func() bool {
		c.end()
		return c.late.Load() || time.Since(c.began) >= DefaultTimeout // its Run may have ended
	}
}

// MarkDetached records that the running calls on a directory belong to a file system that is gone. Run notices that by
// itself only for calls that were slow before the unmount.
func MarkDetached(dir string) {
	for _, c := range olderThan(0) {
		if within(c.dir, dir) {
			c.detached.Store(true)
		}
	}
}

// HasCallOlderThan reports whether a call on a directory, or below it, has been running for some time.
func HasCallOlderThan(dir string, age time.Duration) bool {
	return slices.ContainsFunc(olderThan(age), func(c *call) bool { return !c.detached.Load() && within(c.dir, dir) })
}

func begin(dir string, read bool) *call {
	c := &call{dir: filepath.Clean(dir), read: read}
	c.mounts = sync.OnceValue(func() string { return mountsOf(c.dir) })
	c.queued = sync.OnceValue(c.isBehindRead)
	calls.Lock()
	defer calls.Unlock()
	c.began = time.Now()
	c.entry = calls.all.PushBack(c)
	// By then a read that began together with the call is slow, too.
	c.slow = time.AfterFunc(2*poll, c.becomeSlow)
	return c
}

// becomeSlow records what a later verdict about the call needs.
func (c *call) becomeSlow() {
	c.mounts()
	c.queued()
}

// isBehindRead reports whether a slow read of the call's file system has begun before it. A drive does nothing else
// while it retries a sector, so the call may take as long as that.
func (c *call) isBehindRead() bool {
	return slices.ContainsFunc(olderThan(poll), func(other *call) bool {
		return other.read && other.began.Sub(c.began) < poll && other.mounts() == c.mounts()
	})
}

// allowedTimeouts returns how many timeouts the call may take.
func (c *call) allowedTimeouts() int {
	if c.read || c.queued() {
		return readTimeouts
	}
	return 1
}

func (c *call) end() {
	c.slow.Stop()
	calls.Lock()
	defer calls.Unlock()
	calls.all.Remove(c.entry)
}

// olderThan returns the calls that have taken at least some time, the oldest first.
func olderThan(age time.Duration) (old []*call) {
	calls.Lock()
	defer calls.Unlock()
	now := time.Now()
	for entry := calls.all.Front(); entry != nil; entry = entry.Next() {
		c := entry.Value.(*call)
		if now.Sub(c.began) < age {
			break
		}
		old = append(old, c)
	}
	return old
}

// overdue returns the calls on the directory or above it that have taken at least some time, the oldest first.
func (w *watch) overdue(age time.Duration) []*call {
	return slices.DeleteFunc(olderThan(age), func(c *call) bool { return !within(w.dir, c.dir) })
}

// ignores reports whether a call is from before the Run, on a file system that was detached, as by umount -l. It may
// hang for ever, and the path leads elsewhere now. This reads the table of mounts, so ask it last.
func (w *watch) ignores(c *call) bool {
	if c.began.After(w.began) {
		return false
	}
	return c.detached.Load() || c.mounts() != mountsOf(c.dir)
}

// within reports whether a clean path is dir or below it.
func within(path, dir string) bool {
	const separator = string(filepath.Separator)
	rest, ok := strings.CutPrefix(path, strings.TrimSuffix(dir, separator))
	return ok && (rest == "" || strings.HasPrefix(rest, separator))
}
