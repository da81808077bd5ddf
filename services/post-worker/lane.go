package postworker

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

const (
	// maxProofs is how many proofs a worker holds. Only its scheduler knows which is next, so it takes all of them.
	maxProofs = 8000
	// maxChores is how many tasks of each other kind a worker holds, however many of them wait.
	maxChores = 2 * contract.MaxDisks
	// slowPollFactor is the multiple of Config.Poll after which a lost notification about k2pow is made up for. There
	// may be hundreds of such workers, and a proof does not depend on them.
	slowPollFactor = 12
)

// lane is a limit for tasks of a kind: initializing data takes days and must not delay proofs.
type lane struct {
	kind contract.TaskKind
	// maxJobs bounds its jobs. perDevice, if set, bounds those of each physical device.
	maxJobs, perDevice int
	// idle is set if the lane has room, and its last request got no task.
	idle     atomic.Bool
	notified actor.Signal
	// expectedAt is when the lane last had a reason to expect a task.
	expectedAt atomic.Pointer[time.Time]
}

func (l *lane) expectTask() { l.expectedAt.Store(new(time.Now())) }

func (l *lane) notify() {
	l.expectTask()
	l.notified.Notify()
}

// noteJobEnded makes the lane ask for the task that may have waited for that job. No proof waits for another one,
// unless the lane is full. Each request makes the queue read all proofs that workers hold, so a request after each
// proof would cost the square of their number.
func (l *lane) noteJobEnded() {
	hasAllProofs := l.kind == contract.PostProve && l.idle.Load()
	if hasAllProofs {
		l.expectTask()
		return
	}
	l.notify()
}

// pollPause returns the time until a lane asks for tasks without a notification. An announced task may have to wait for
// its retry, or for room on a disk, so the lane asks often for a while.
func (s *Service) pollPause(l *lane) time.Duration {
	repair := contract.RepairInterval(s.cfg.Network.LayerDuration)
	switch {
	case l.kind == contract.K2Pow:
		return slowPollFactor * s.cfg.Poll
	case time.Since(*l.expectedAt.Load()) < repair:
		return s.cfg.Poll
	}
	return repair
}

// lanes returns a lane for each kind of task that the worker accepts.
func (s *Service) lanes() []*lane {
	all := []*lane{
		{kind: contract.PostInit, maxJobs: maxChores},
		{kind: contract.PostDelete, maxJobs: maxChores, perDevice: 1},
		{kind: contract.PostProve, maxJobs: maxProofs},
		{kind: contract.K2Pow, maxJobs: 1}, // one task uses all threads
		{kind: contract.PostCheck, maxJobs: maxChores, perDevice: 1},
		{kind: contract.PostRepair, maxJobs: maxChores, perDevice: 1},
		{kind: contract.PostHide, maxJobs: maxChores, perDevice: 2}, // one reads while another waits for its verdict
		{kind: contract.PostChecksum, maxJobs: maxChores, perDevice: 1},
		{kind: contract.PostRehearse, maxJobs: contract.MaxDisks}, // all at once, as for proofs: disks may share a bus
	}
	return slices.DeleteFunc(all, func(l *lane) bool { return !slices.Contains(s.cfg.Kinds, l.kind) })
}

// listen subscribes to the notifications of new tasks for each lane, and of solved proofs of work.
func (s *Service) listen(ctx context.Context, lanes []*lane) error {
	if s.cfg.delegates() {
		_, err := bus.Subscribe(ctx, s.deps.Bus, contract.K2PowSolved(),
			bus.Queue{Length: 4096}, s.delegates.deliver)
		if err != nil {
			return err
		}
	}
	for _, l := range lanes {
		_, err := bus.Wake(ctx, s.deps.Bus, contract.Work(l.kind.String()), l.notify)
		if err != nil {
			return err
		}
	}
	return nil
}

// runLane acquires and runs tasks while the lane has free slots, until ctx ends. The jobs run under background, so that
// they can still hand their tasks back when the worker stops.
func (s *Service) runLane(ctx, background context.Context, l *lane) {
	jobs, ctx := actor.NewGroup(ctx)
	defer jobs.Join()
	var held []*job
	l.expectTask()
	for ctx.Err() == nil {
		held = slices.DeleteFunc(held, func(j *job) bool { return j.returned.Load() })
		for _, j := range s.poll(ctx, l, held) {
			held = append(held, j)
			l.notify() // a reply may have only a part of the open tasks
			jobs.Spawn(func() {
				s.runJob(background, j)
				j.returned.Store(true)
				l.noteJobEnded()
			})
		}
		_ = l.notified.Sleep(ctx, actor.OnBeat(time.Now(), s.pollPause(l))) // the loop checks ctx
	}
}

// poll acquires tasks for a lane if it can take any, and notes whether the lane is idle.
func (s *Service) poll(ctx context.Context, l *lane, held []*job) []*job {
	if l.kind.OnDisk() && len(s.disks.list()) == 0 {
		l.idle.Store(true)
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
	request.Worker = s.worker
	request.Place = s.cfg.Place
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
	reply, err := bus.Request(ctx, s.deps.Bus, contract.AcquireTasks(), request)
	if err == nil && l.kind == contract.PostInit { // the replies of several lanes could overtake each other
		s.followGPUWorkers(reply.GPUWorkers)
	}
	if err != nil && ctx.Err() == nil {
		l.expectTask()
		s.deps.Log.Debug("taking tasks failed", "err", err)
	}
	for _, task := range reply.Tasks {
		at := mounts[diskKey{task.Disk, task.Place}]
		jobs = append(jobs, &job{task: &task, lane: l, began: time.Now(), mount: at})
	}
	return jobs
}
