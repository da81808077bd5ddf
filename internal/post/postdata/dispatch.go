package postdata

import (
	"cmp"
	"context"
	"slices"
	"time"
)

// reserve is the reading that the other disks must have before one on which a proof has failed gets k2pow. A dead disk
// is always idle, and its proofs are retried: otherwise they would get all of it.
const reserve = 2 * time.Hour

// claim is what a job has of a disk, of the cores' k2pow, or of other machines' k2pow.
type claim struct {
	// grant is set while the job needs the resource. It gives the job a turn, which end ends.
	grant func() (end context.CancelFunc)
	// end is set during a turn.
	end context.CancelFunc
	// held is the time of all turns.
	held time.Duration
}

func (c *claim) hasTurn() bool { return c.end != nil }

func (c *claim) wanted() bool { return c.grant != nil }

// grantOrInterrupt begins a turn, or interrupts it. A turn lasts until its holder has noticed that.
func (c *claim) grantOrInterrupt(allowed bool) {
	switch {
	case allowed && c.end == nil:
		c.end = c.grant()
	case !allowed && c.end != nil:
		c.end()
	}
}

func (c *claim) release() {
	c.grantOrInterrupt(false)
	c.end = nil
}

// runInTurns calls step in each turn of a claim, until it is done or fails. Its context ends when the turn is
// interrupted.
func (s *Scheduler) runInTurns(ctx context.Context, c *claim, step func(context.Context) (done bool, err error)) error {
	turns := make(chan context.Context, 1)
	s.changeAndDispatch(func() {
		c.grant = func() context.CancelFunc {
			turn, end := context.WithCancel(ctx)
			turns <- turn
			return end
		}
	})
	defer s.changeAndDispatch(func() {
		c.release()
		c.grant = nil
	})
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case turn := <-turns:
			began := time.Now()
			done, err := step(turn)
			s.locked(func() { c.held += time.Since(began) })
			failed := err != nil && turn.Err() == nil // an interrupted step continues in the next turn
			if done || failed {
				return err
			}
			s.changeAndDispatch(c.release)
		}
	}
	return canceled(ctx)
}

// due returns the time by which a job is ordered. One that has missed its deadline must not make others miss theirs.
func (j *job) due(now time.Time) time.Time {
	const century = 100 * 365 * 24 * time.Hour
	switch {
	case j.Deadline.IsZero():
		return time.Unix(1<<40, 0)
	case j.Deadline.Before(now):
		return j.Deadline.Add(century)
	}
	return j.Deadline
}

// mostUrgentPart returns the most urgent of the disk's parts that match; nil if there is none.
func (d *disk) mostUrgentPart(now time.Time, matches func(*part) bool) (first *part) {
	for _, p := range d.parts {
		isEarliestMatch := matches(p) && (first == nil || p.job.due(now).Before(first.job.due(now)))
		if isEarliestMatch {
			first = p
		}
	}
	return first
}

// dispatch begins and interrupts turns. It is the only place that decides who is next. The caller holds the mutex.
func (s *Scheduler) dispatch() {
	now := time.Now()
	for _, d := range s.disks {
		s.dispatchDisk(d, now)
	}
	s.dispatchLocal(now)
	s.dispatchRemote(now)
}

// dispatchDisk gives a free disk to its most urgent job, or interrupts its reader for a more urgent one.
func (s *Scheduler) dispatchDisk(d *disk, now time.Time) {
	reader := d.mostUrgentPart(now, (*part).hasTurn)
	next := d.mostUrgentPart(now, (*part).wanted)
	switch {
	case reader != nil:
		reader.grantOrInterrupt(!s.paused && !next.job.due(now).Before(reader.job.due(now)))
	case next != nil:
		next.grantOrInterrupt(!s.paused)
	}
}

// need is the next job of a disk that lacks k2pow.
type need struct {
	job *job
	// idle is the seconds until the disk has nothing to read before the job; all is the reading time of all its jobs.
	idle, all float64
	failed    bool
}

func (d *disk) needOf(j *job, now time.Time) need {
	n := need{job: j, failed: now.Before(d.failedUntil)}
	for _, p := range d.parts {
		seconds := float64(p.left) / d.rate.rate()
		n.all += seconds
		if !p.job.needsPow && !p.job.due(now).After(j.due(now)) {
			n.idle += seconds
		}
	}
	return n
}

// dispatchLocal gives the cores to a job for one nonce group. Among idle disks, one gets all its groups before the
// next, and the one with the most to read is first.
func (s *Scheduler) dispatchLocal(now time.Time) {
	if i := slices.IndexFunc(s.jobs, func(j *job) bool { return j.local.hasTurn() }); i >= 0 {
		s.jobs[i].local.grantOrInterrupt(!s.paused)
		return
	}
	var needs []need
	for _, d := range s.disks {
		if p := d.mostUrgentPart(now, func(p *part) bool { return p.job.needsPow && p.job.local.wanted() }); p != nil {
			needs = append(needs, d.needOf(p.job, now))
		}
	}
	isHealthyAndSoonIdle := func(n need) bool { return !n.failed && n.idle < reserve.Seconds() }
	// A disk that has failed gets no k2pow while a healthy disk is about to run out of work.
	if slices.ContainsFunc(needs, isHealthyAndSoonIdle) {
		needs = slices.DeleteFunc(needs, func(n need) bool { return n.failed })
	}
	if len(needs) == 0 {
		return
	}
	mostUrgent := slices.MinFunc(needs, func(a, b need) int {
		dueFirst := a.job.due(now).Compare(b.job.due(now))
		idleFirst := cmp.Compare(a.idle, b.idle)
		mostSolved := cmp.Compare(b.job.solved, a.job.solved)
		mostToRead := cmp.Compare(b.all, a.all)
		return cmp.Or(dueFirst, idleFirst, mostSolved, mostToRead)
	})
	mostUrgent.job.local.grantOrInterrupt(!s.paused)
}

// dispatchRemote lets one job of each disk use other machines. These work in the order of arrival, so more jobs would
// delay the disks that need k2pow now.
func (s *Scheduler) dispatchRemote(now time.Time) {
	var next []*job
	for _, d := range s.disks {
		p := d.mostUrgentPart(now, func(p *part) bool { return p.job.needsPow && p.job.remote.wanted() })
		if p != nil && !s.paused {
			next = append(next, p.job)
		}
	}
	for _, j := range s.jobs {
		j.remote.grantOrInterrupt(j.remote.wanted() && slices.Contains(next, j))
	}
	s.speeds.setRemoteBusy(now, len(next) > 0)
}
