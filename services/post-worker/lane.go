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
	// rarely is the multiple of Config.Poll after which a lost notification about k2pow is made up for. There may be
	// hundreds of such workers, and a proof does not depend on them.
	rarely = 12
)

// lane is a limit for tasks of a kind: initializing data takes days and must not delay proofs.
type lane struct {
	kind  contract.TaskKind
	slots int
	// idle is set if the lane has room, and its last request got no task.
	idle     atomic.Bool
	notified actor.Signal
	// stirred is when the lane last had a reason to expect a task.
	stirred atomic.Pointer[time.Time]
}

func (l *lane) stir() { l.stirred.Store(new(time.Now())) }

func (l *lane) notify() {
	l.stir()
	l.notified.Notify()
}

// pause returns the time until a lane asks for tasks without a notification. An announced task may have to wait for its
// retry, or for room on a disk, so the lane asks often for a while.
func (s *Service) pause(l *lane) time.Duration {
	repair := contract.RepairInterval(s.cfg.Network.LayerDuration)
	switch {
	case l.kind == contract.K2Pow:
		return rarely * s.cfg.Poll
	case time.Since(*l.stirred.Load()) < repair:
		return s.cfg.Poll
	}
	return repair
}

func (s *Service) lanes() []*lane {
	var lanes []*lane
	add := func(slots int, kind contract.TaskKind) {
		if slices.Contains(s.cfg.Kinds, kind) {
			lanes = append(lanes, &lane{kind: kind, slots: slots})
		}
	}
	add(s.cfg.Inits, contract.PostInit)
	add(1, contract.PostDelete)
	add(maxProofs, contract.PostProve)
	add(1, contract.K2Pow) // one uses all threads
	add(1, contract.PostCheck)
	add(1, contract.PostRepair)
	add(contract.MaxDisks, contract.PostRehearse) // all disks at once, as in a gap: they may share a link
	return lanes
}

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

// work takes tasks while the lane has free slots. Tasks run under background, so that they can be
// requeued in order.
func (s *Service) work(ctx, background context.Context, l *lane) {
	running, ctx := actor.NewGroup(ctx)
	defer running.Join()
	free := make(chan struct{}, l.slots)
	for range l.slots {
		free <- struct{}{}
	}
	for l.stir(); ctx.Err() == nil; _ = l.notified.Sleep(ctx, s.pause(l)) {
		// A request without room lets the queue stop an initialization for a more urgent one.
		room := len(free)
		if room == 0 && l.kind != contract.PostInit || s.yields(l) {
			l.idle.Store(false)
			continue
		}
		jobs := s.take(ctx, l, room)
		l.idle.Store(room > 0 && len(jobs) == 0)
		for _, j := range jobs {
			<-free
			l.notify() // a reply may have only a part of the open tasks
			running.Spawn(func() {
				s.do(background, j)
				free <- struct{}{}
				l.notify()
			})
		}
	}
}

// yields reports whether a lane takes no tasks now. A worker solves for others only while it has no proof of its own,
// and rehearses only while it does neither.
func (s *Service) yields(l *lane) bool {
	return l.kind == contract.K2Pow && s.deps.Scheduler.Proving() ||
		l.kind == contract.PostRehearse && s.running.urgent()
}

func (s *Service) take(ctx context.Context, l *lane, room int) (jobs []*job) {
	r := contract.AcquireRequest{
		Worker: s.worker, Kinds: []contract.TaskKind{l.kind}, Max: uint32(room), Place: s.cfg.Place,
	}
	mounts := make(map[[2]string]mount) // by name and place; a task may have no place
	for _, d := range s.disks {
		if secret := d.offered(); secret != "" {
			name := contract.DiskName(secret)
			m := mount{d, secret}
			r.Disks, mounts[[2]string{name}], mounts[[2]string{name, d.at.String()}] = append(r.Disks, secret), m, m
		}
	}
	reply, err := bus.Request(ctx, s.deps.Bus, contract.AcquireTasks(), r)
	if err != nil && ctx.Err() == nil {
		l.stir()
		s.deps.Log.Debug("taking tasks failed", "err", err)
	}
	for _, t := range reply.Tasks {
		jobs = append(jobs, &job{task: &t, mount: mounts[[2]string{t.Disk, t.Place}]})
	}
	return jobs
}
