package diskwatch

import (
	"path/filepath"
	"strings"
	"sync"
	"time"
)

// call is a system call in progress.
type call struct {
	dir   string
	began time.Time
	// mounts returns what was mounted at dir when the call was first found to be slow.
	mounts func() string
}

var calls = struct {
	sync.Mutex
	all map[*call]struct{}
}{all: make(map[*call]struct{})}

// Call marks a system call on a directory or its files, or a few of them, until done is called.
func Call(dir string) (done func()) {
	c := &call{dir: filepath.Clean(dir), began: time.Now()}
	c.mounts = sync.OnceValue(func() string { return mountsOf(c.dir) })
	calls.Lock()
	defer calls.Unlock()
	calls.all[c] = struct{}{}
	return func() {
		calls.Lock()
		defer calls.Unlock()
		delete(calls.all, c)
	}
}

// slowest returns the oldest slow call on dir or above it; nil if there is none. Calls from before since are ignored
// if their file system was detached, as by umount -l: they may hang for ever, and the path leads elsewhere now.
func slowest(dir string, since time.Time) (oldest *call) {
	for _, c := range slowCalls(dir) {
		then := c.mounts()
		if (oldest == nil || c.began.Before(oldest.began)) && (c.began.After(since) || then == mountsOf(c.dir)) {
			oldest = c
		}
	}
	return oldest
}

func slowCalls(dir string) (slow []*call) {
	calls.Lock()
	defer calls.Unlock()
	for c := range calls.all {
		if within(dir, c.dir) && time.Since(c.began) >= poll {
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
