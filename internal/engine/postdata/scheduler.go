package postdata

import (
	"sync"
	"sync/atomic"
)

// Scheduler shares a machine among proofs, the earliest deadline first. One proof at a time reads
// a disk, because several would make it seek, and one solves proofs of work, on all its threads. A
// more urgent proof pauses another one after a batch of labels, or after a proof of work. It is safe
// for concurrent use.
type Scheduler struct {
	cores, pow resource
	active     atomic.Int64

	mu     sync.Mutex
	disks  map[uint64]*resource // by device number
	period period
}

// NewScheduler returns a scheduler under which at most threads scan at a time.
func NewScheduler(threads int) *Scheduler {
	return &Scheduler{
		cores: resource{free: max(threads, 1)}, pow: resource{free: 1},
		disks: make(map[uint64]*resource), period: newPeriod(false),
	}
}

// Proving reports whether a proof is in progress.
func (s *Scheduler) Proving() bool { return s.active.Load() > 0 }

func (s *Scheduler) disk(device uint64) *resource {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.disks[device] == nil {
		s.disks[device] = &resource{free: 1}
	}
	return s.disks[device]
}
