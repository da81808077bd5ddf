package diskwatch

import (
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
	// mounts returns what was mounted at dir when the call was first found to be slow.
	mounts func() string
	read   bool
	// late is set when a Run has seen the call take a timeout, and queued when it has seen it wait behind a read.
	late, queued atomic.Bool
	detached     atomic.Bool
}

// readTimeouts is the patience with a bad sector. A desktop drive retries it until Linux has reset the drive six times,
// after 30 seconds each.
const readTimeouts = 8

var calls = struct {
	sync.Mutex
	all map[*call]struct{}
}{all: make(map[*call]struct{})}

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
	calls.Lock()
	defer calls.Unlock()
	for c := range calls.all {
		if within(c.dir, dir) {
			c.detached.Store(true)
		}
	}
}

func begin(dir string, read bool) *call {
	c := &call{dir: filepath.Clean(dir), began: time.Now(), read: read}
	c.mounts = sync.OnceValue(func() string { return mountsOf(c.dir) })
	calls.Lock()
	defer calls.Unlock()
	calls.all[c] = struct{}{}
	return c
}

// allowedTimeouts returns how many timeouts a slow call may take. A drive does nothing else while it retries a sector,
// so calls that began behind a read of their file system may take as long as that.
func (c *call) allowedTimeouts() int {
	ahead := slowCalls(func(other *call) bool { return other.read && other.began.Sub(c.began) < poll })
	if slices.ContainsFunc(ahead, func(other *call) bool { return other.mounts() == c.mounts() }) {
		c.queued.Store(true)
	}
	if c.read || c.queued.Load() {
		return readTimeouts
	}
	return 1
}

func (c *call) end() {
	calls.Lock()
	defer calls.Unlock()
	delete(calls.all, c)
}

// slow returns the slow calls on the directory or above it, the oldest first. Calls from before the Run are ignored
// if their file system was detached, as by umount -l: they may hang for ever, and the path leads elsewhere now.
func (w *watch) slow() []*call {
	slow := slices.DeleteFunc(slowCalls(func(c *call) bool { return within(w.dir, c.dir) }), func(c *call) bool {
		then := c.mounts()
		isDetached := c.detached.Load() || then != mountsOf(c.dir)
		return !c.began.After(w.began) && isDetached
	})
	slices.SortFunc(slow, func(a, b *call) int { return a.began.Compare(b.began) })
	return slow
}

func slowCalls(selected func(*call) bool) (slow []*call) {
	calls.Lock()
	defer calls.Unlock()
	for c := range calls.all {
		if selected(c) && time.Since(c.began) >= poll {
			slow = append(slow, c)
		}
	}
	return slow
}

// within reports whether a clean path is dir or below it.
func within(path, dir string) bool {
	const separator = string(filepath.Separator)
	rest, ok := strings.CutPrefix(path, strings.TrimSuffix(dir, separator))
	return ok && (rest == "" || strings.HasPrefix(rest, separator))
}
