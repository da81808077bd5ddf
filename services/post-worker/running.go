package postworker

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/wire"
)

// running are the tasks in progress.
type running struct {
	mu      sync.Mutex
	tasks   map[uint64]*job
	stopped error
	// added is notified of each new job.
	added actor.Signal
}

func newRunning() *running { return &running{tasks: make(map[uint64]*job)} }

// job is a task in progress.
type job struct {
	task *contract.Task
	mount
	lane  *lane
	began time.Time
	// device is the physical device of its directory, and chore its claim to that. A proof has neither.
	device string
	chore  *postdata.Chore
	// waits is the resource that sets the pace of a copy.
	waits atomic.Int32
	// attempt is the task's latest attempt.
	attempt     atomic.Uint32
	cancel      context.CancelCauseFunc
	done, total atomic.Uint64
	stopped     atomic.Bool
	// ended is set when only the result is left to report, and returned when that is done too.
	ended, returned atomic.Bool
}

// stop ends the work at its next batch.
func (j *job) stop(cause error) {
	j.cancel(cause)
	j.stopped.Store(true)
}

// is reports whether the job is of a kind, and for an identity.
func (j *job) is(kind contract.TaskKind, id wire.NodeID) bool {
	return j.task.Kind == kind && j.task.Node == id
}

// continuesAs reports whether the job still runs, and does the same work as a later attempt of its task.
func (j *job) continuesAs(next *job) bool {
	stillRuns := !j.stopped.Load() && !j.ended.Load()
	sameTarget := j.mount == next.mount && (j.task.Dir == "" || j.task.Dir == next.task.Dir)
	sameRequest := j.task.SourceDir == next.task.SourceDir && j.task.Deletable == next.task.Deletable
	return stillRuns && sameTarget && sameRequest
}

// add registers a job, and reports whether the caller must run it. The queue assigns a task again after it has
// considered this worker lost. If the old job can continue as the new attempt, add returns false. Otherwise it stops
// the old job.
func (r *running) add(j *job) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if old, ok := r.tasks[j.task.ID]; ok {
		if old.continuesAs(j) {
			old.attempt.Store(j.task.Attempt)
			return false
		}
		old.stop(errSuperseded)
	}
	j.attempt.Store(j.task.Attempt)
	r.tasks[j.task.ID] = j
	r.added.Notify()
	if r.stopped != nil {
		j.stop(r.stopped)
	}
	return true
}

func (r *running) remove(j *job) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.tasks[j.task.ID] == j {
		delete(r.tasks, j.task.ID)
	}
}

func (r *running) stopAll(cause error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stopped = cause
	for _, j := range r.tasks {
		j.stop(cause)
	}
}

func (r *running) stopMatching(match func(*job) bool, cause error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, j := range r.tasks {
		if match(j) {
			j.stop(cause)
		}
	}
}

func (r *running) heartbeats() []contract.Heartbeat {
	r.mu.Lock()
	defer r.mu.Unlock()
	heartbeats := make([]contract.Heartbeat, 0, len(r.tasks))
	for id, j := range r.tasks {
		heartbeats = append(heartbeats, contract.Heartbeat{
			ID: id, Attempt: j.attempt.Load(), Done: j.done.Load(), Total: j.total.Load(),
		})
	}
	return heartbeats
}

// has reports whether a running task matches.
func (r *running) has(match func(*job) bool) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, j := range r.tasks {
		if match(j) {
			return true
		}
	}
	return false
}

// count returns the number of jobs of a kind.
func (r *running) count(kind contract.TaskKind) (jobs int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, j := range r.tasks {
		if j.task.Kind == kind {
			jobs++
		}
	}
	return jobs
}

// isProving reports whether a disk has an open proof, or rehearses one.
func (r *running) isProving(d *disk) bool {
	return r.has(func(j *job) bool {
		return j.disk == d && (j.task.Kind == contract.PostProve || j.task.Kind == contract.PostRehearse)
	})
}

// progressOn returns a number that changes when a job on a disk advances.
func (r *running) progressOn(d *disk) (sum uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, j := range r.tasks {
		if j.disk == d {
			sum += j.done.Load()
		}
	}
	return sum
}

// disksProvingFor returns the names of the disks with a proof that has been open for some time.
func (r *running) disksProvingFor(age time.Duration) (names []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, j := range r.tasks {
		if j.task.Kind == contract.PostProve && time.Since(j.began) >= age {
			names = append(names, j.task.Disk)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// hasUrgentWork reports whether the worker has a proof, or a part of another worker's.
func (r *running) hasUrgentWork() bool {
	return r.has(func(j *job) bool { return j.task.Kind == contract.PostProve || j.task.Kind == contract.K2Pow })
}
