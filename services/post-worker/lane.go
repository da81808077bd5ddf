package postworker

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
)

// lane is a limit for tasks of a kind: initializing data takes days and must not delay proofs.
type lane struct {
	kind contract.TaskKind
	// maxJobs bounds its jobs. perDevice, if set, bounds those of each physical device.
	maxJobs, perDevice int
	// idle is set if the lane has room, and its last request got no task.
	idle     atomic.Bool
	notified actor.Signal
	// failures counts the requests that have failed since the last reply. Only runLane uses it.
	failures int
	// isFull is the last result of awaitsRoom. Only runLane uses it.
	isFull bool
}

// awaitsRoom reports whether a lane of proofs has been full, and has not got rid of an eighth of them since. It would
// otherwise ask for each further proof alone.
func (l *lane) awaitsRoom(held int) bool {
	limit := l.maxJobs
	if l.isFull {
		limit -= l.maxJobs / 8
	}
	l.isFull = l.kind == contract.PostProve && held >= limit
	return l.isFull
}

// noteJobEnded makes the lane ask for the task that may have waited for that job. No proof waits for another one,
// unless the lane is full. Each request makes the queue read all proofs that workers hold, so a request after each
// proof would cost the square of their number.
func (l *lane) noteJobEnded() {
	if hasAllProofs := l.kind == contract.PostProve && l.idle.Load(); !hasAllProofs {
		l.notified.Notify()
	}
}

// kindsWaitingFor returns the other kinds of tasks that can begin because a job has ended.
func (s *Service) kindsWaitingFor(ended *job) []contract.TaskKind {
	provesThere := func(j *job) bool { return j.disk == ended.disk && j.task.Kind == contract.PostProve }
	switch kind := ended.task.Kind; {
	case kind == contract.PostRehearse:
		return []contract.TaskKind{contract.PostCheck, contract.K2Pow}
	case kind == contract.PostProve && !s.running.has(provesThere): // most other work waits for the proofs of its disk
		return contract.TaskKinds()
	default:
		return nil
	}
}

// wakeLanesOf makes the lanes of some kinds ask for tasks.
func (s *Service) wakeLanesOf(kinds []contract.TaskKind) {
	for _, l := range s.lanes {
		if slices.Contains(kinds, l.kind) {
			l.notified.Notify()
		}
	}
}

// newLanes returns a lane for each kind of task that the worker accepts.
func newLanes(kinds []contract.TaskKind) (lanes []*lane) {
	for _, kind := range slices.Compact(slices.Sorted(slices.Values(kinds))) {
		traits := kind.Traits()
		lanes = append(lanes, &lane{kind: kind, maxJobs: traits.MaxJobs, perDevice: traits.PerDevice})
	}
	return lanes
}

// runLane acquires and runs tasks while the lane has free slots, until ctx ends. The jobs run under background, so that
// they can still hand their tasks back when the worker stops.
func (s *Service) runLane(ctx, background context.Context, l *lane) {
	jobs, ctx := actor.NewGroup(ctx)
	defer jobs.Join()
	var held []*job
	for ctx.Err() == nil {
		held = slices.DeleteFunc(held, func(j *job) bool { return j.returned.Load() })
		for _, j := range s.poll(ctx, l, held) {
			held = append(held, j)
			l.notified.Notify() // a reply may have only a part of the open tasks
			jobs.Spawn(func() {
				s.runJob(background, j)
				j.returned.Store(true)
				l.noteJobEnded()
				s.wakeLanesOf(s.kindsWaitingFor(j))
			})
		}
		pause := actor.OnBeat(time.Now(), s.cfg.Poll)
		if l.failures > 0 {
			pause = min(pause, requestBackoff.Pause(l.failures))
		}
		_ = l.notified.Sleep(ctx, pause) // the loop checks ctx
	}
}

// poll acquires tasks for a lane if it can take any, and notes whether the lane is idle.
func (s *Service) poll(ctx context.Context, l *lane, held []*job) []*job {
	if l.kind.OnDisk() && len(s.disks.list()) == 0 {
		l.idle.Store(true)
		return nil
	}
	if l.awaitsRoom(len(held)) {
		l.idle.Store(false)
		return nil
	}
	free := s.offerOf(l, held)
	lacksDisk := l.kind.OnDisk() && len(free.disks) == 0
	if free.request.Max == 0 || lacksDisk || s.mustYield(l) {
		l.idle.Store(false)
		return nil
	}
	jobs := s.acquire(ctx, l, &free)
	l.idle.Store(!free.isPartial && len(jobs) == 0)
	return jobs
}

// mustYield reports whether a lane takes no tasks now. A worker solves for others only while it has no proof of its
// own, and rehearses only while it does neither.
func (s *Service) mustYield(l *lane) bool {
	switch l.kind {
	case contract.K2Pow:
		return s.deps.Scheduler.Proving()
	case contract.PostRehearse:
		return s.running.hasUrgentWork()
	default:
		return false
	}
}

// acquire offers the available disks to the queue, and returns a job for each task that the queue assigns.
func (s *Service) acquire(ctx context.Context, l *lane, free *offer) (jobs []*job) {
	request := free.request
	type diskKey struct{ name, place string }
	mounts := make(map[diskKey]mount)
	for _, d := range free.disks {
		if secret := d.offeredSecret(); secret != "" {
			name := contract.DiskName(secret)
			request.Disks = append(request.Disks, secret)
			mounts[diskKey{name, d.at.String()}] = mount{d, secret}
			mounts[diskKey{name, ""}] = mount{d, secret} // for a task that names no place
		}
	}
	reply, err := s.deps.Queue.Acquire(ctx, s.worker, request)
	if err == nil && l.kind == contract.PostInit { // the replies of several lanes could overtake each other
		s.followGPUWorkers(reply.GPUWorkers)
	}
	if err != nil {
		l.failures++
		s.deps.Log.Debug("taking tasks failed", "err", err)
		return nil
	}
	l.failures = 0
	for _, task := range reply.Tasks {
		at := mounts[diskKey{task.Disk, task.Place}]
		jobs = append(jobs, &job{task: &task, lane: l, began: time.Now(), mount: at})
	}
	return jobs
}
