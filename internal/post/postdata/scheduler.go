package postdata

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/farm/forecast"
)

// Scheduler shares a machine among proofs (docs/design/storage.md) and chores. It is safe for concurrent use.
//
// One proof at a time reads a physical device, because several would make it seek. One proof at a time solves k2pow,
// on all threads, while others read. Both go to the earliest deadline; among equal ones, a disk reads in the order of
// arrival, and k2pow goes to the disk that will be idle soonest. A proof with an earlier deadline interrupts the
// reading of another one at once, and its k2pow after a nonce group.
type Scheduler struct {
	threads int
	cores   resource // for scanning
	// started counts the threads that have scanned.
	started atomic.Uint32

	mu     sync.Mutex
	jobs   []*job  // in the order of arrival
	disks  []*disk // all that were ever used, for their rates
	paused bool
	speeds speeds
	choice choice
}

// disk is a physical device.
type disk struct {
	name  string
	parts []*part // in the order of arrival
	rate  meter   // bytes
	// failedUntil is set if the last proof that ended on it failed. A failure does not count in the next gap.
	failedUntil time.Time
	// chores are those that want a turn, and the first has it. freed is closed when a proof or a chore has left.
	chores []*Chore
	freed  chan struct{}
}

// job is the state of a Run. All that changes is guarded by the scheduler's mutex.
type job struct {
	Job
	parts         []*part
	local, remote claim
	// needsPow is true while the pass lacks k2pow; solved counts what it has got.
	needsPow bool
	solved   int
	cost     Cost
}

// part is the data of a job on one disk.
type part struct {
	claim
	job  *job
	disk *disk
	// left is the bytes that the pass has not read.
	left uint64
	// read has all its reading: a hard disk is twice as fast outside as inside.
	read meter
}

// NewScheduler returns a scheduler under which at most threads scan at a time. The proofs' solver must use as many.
func NewScheduler(threads int) *Scheduler {
	threads = max(threads, 1)
	return &Scheduler{threads: threads, cores: resource{free: threads}, speeds: assumedSpeeds()}
}

// Proving reports whether a proof is in progress.
func (s *Scheduler) Proving() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.jobs) > 0
}

// SetPaused pauses or resumes all proofs, also those that begin later. They release cores, disks and buffers.
func (s *Scheduler) SetPaused(paused bool) { s.changeAndDispatch(func() { s.paused = paused }) }

// locked calls f with the mutex.
func (s *Scheduler) locked(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

// changeAndDispatch calls f with the mutex, and then decides again whose turn it is.
func (s *Scheduler) changeAndDispatch(f func()) {
	s.locked(func() {
		f()
		s.dispatch()
	})
}

// addJob adds a job. It is removed by leave, or when ctx ends: that frees all that it holds, also if it hangs in a
// system call.
func (s *Scheduler) addJob(ctx context.Context, of Job) (j *job, leave func()) {
	j = &job{Job: of, needsPow: true}
	s.locked(func() {
		j.Deadline = s.commonDeadline(j.Deadline)
		for _, name := range sortedKeys(j.Devices) {
			p := &part{job: j, disk: s.disk(name), left: j.Devices[name]}
			j.parts = append(j.parts, p)
			p.disk.parts = append(p.disk.parts, p)
		}
		s.jobs = append(s.jobs, j)
	})
	return j, atEnd(ctx, func() {
		s.changeAndDispatch(func() {
			s.jobs = slices.DeleteFunc(s.jobs, func(other *job) bool { return other == j })
			for _, p := range j.parts {
				p.disk.parts = slices.DeleteFunc(p.disk.parts, func(other *part) bool { return other == p })
				p.disk.wakeChores()
			}
		})
	})
}

// commonDeadline returns the deadline of another job if it is about the same. The deadlines in one gap differ by the
// delays of messages, which must not decide the order.
func (s *Scheduler) commonDeadline(deadline time.Time) time.Time {
	near := max(time.Until(deadline)/100, time.Second)
	for _, j := range s.jobs {
		if j.Deadline.Sub(deadline).Abs() <= near {
			return j.Deadline
		}
	}
	return deadline
}

func (s *Scheduler) disk(name string) *disk {
	if i := slices.IndexFunc(s.disks, func(d *disk) bool { return d.name == name }); i >= 0 {
		return s.disks[i]
	}
	s.disks = append(s.disks, &disk{
		name: name, rate: assumed(forecast.AssumedReadRate, time.Second), freed: make(chan struct{}),
	})
	return s.disks[len(s.disks)-1]
}
