package hostos

import (
	"sync"
	"time"
)

// mountTableTTL bounds how long a change without a notification stays unseen, such as the renaming of a directory above
// a mount point.
const mountTableTTL = time.Second

// mountTable keeps the mounts of this process until the kernel reports a change. A worker needs them for each identity,
// and the table has a line for each disk.
type mountTable struct {
	mu     sync.Mutex
	mounts []Mount
	readAt time.Time
}

var ownMounts mountTable

func (t *mountTable) get() []Mount {
	t.mu.Lock()
	defer t.mu.Unlock()
	if haveMountsChanged() || len(t.mounts) == 0 || time.Since(t.readAt) > mountTableTTL {
		t.readAt = time.Now()
		t.mounts = kernel("/").readMounts()
	}
	return t.mounts
}
