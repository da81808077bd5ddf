package postworker

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/contract"
)

// running are the tasks in progress.
type running struct {
	mu      sync.Mutex
	tasks   map[uint64]*job
	stopped error
}

func newRunning() *running { return &running{tasks: make(map[uint64]*job)} }

// job is a task in progress.
type job struct {
	task *contract.Task
	mount
	// attempt is the task's latest attempt.
	attempt     atomic.Uint32
	cancel      context.CancelCauseFunc
	done, total atomic.Uint64
	stopped     atomic.Bool
	// ended is set when only the result is left to report.
	ended atomic.Bool
}

// stop ends the work at its next batch.
func (j *job) stop(cause error) {
	j.cancel(cause)
	j.stopped.Store(true)
}

// continuesAs reports whether the work is that of a later attempt.
func (j *job) continuesAs(next *job) bool {
	a := j.task
	b := next.task
	return !j.stopped.Load() && !j.ended.Load() && j.mount == next.mount && cmp.Or(a.Dir, b.Dir) == b.Dir &&
		a.SourceDir == b.SourceDir && a.Deletable == b.Deletable
}

// add returns false for a task that is still in progress here after the queue considered this
// worker lost: the work continues as the new attempt. Work that has ended, or is for another copy, is replaced.
func (r *running) add(j *job) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if working, ok := r.tasks[j.task.ID]; ok && working.continuesAs(j) {
		working.attempt.Store(j.task.Attempt)
		return false
	} else if ok {
		working.stop(errSuperseded)
	}
	j.attempt.Store(j.task.Attempt)
	r.tasks[j.task.ID] = j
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

// proving reports whether a disk has an open proof, or rehearses one.
func (r *running) proving(d *disk) bool {
	return r.has(func(j *job) bool {
		return j.disk == d && (j.task.Kind == contract.PostProve || j.task.Kind == contract.PostRehearse)
	})
}

// urgent reports whether the worker has a proof, or a part of another worker's.
func (r *running) urgent() bool {
	return r.has(func(j *job) bool { return j.task.Kind == contract.PostProve || j.task.Kind == contract.K2Pow })
}
