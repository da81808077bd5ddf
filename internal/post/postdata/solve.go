package postdata

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// The values of the argument remote, which says where a nonce group is solved.
const (
	onThisMachine   = false
	onOtherMachines = true
)

// errSolved ends the other solver of a pass that has all its k2pow.
var errSolved = errors.New("k2pow solved")

// passPow is the k2pow of one pass. The cores and other machines work on it from opposite ends, and the first
// solution of a nonce group counts. So machines that are slow, absent or lying delay no proof.
type passPow struct {
	*Scheduler
	job  *job
	work Work

	guard  sync.Mutex
	final  bool
	solved map[uint32]bool
	// stops has the attempts in progress, by nonce group.
	stops map[uint32][]context.CancelFunc
}

// solve solves the k2pow that a job's pass lacks.
func (s *Scheduler) solve(ctx context.Context, j *job, w Work) error {
	p := &passPow{
		Scheduler: s, job: j, work: w, solved: make(map[uint32]bool), stops: make(map[uint32][]context.CancelFunc),
	}
	// A resumed pass may have all its k2pow. If the scheduler chooses the number of nonces, we ask only in the job's
	// turn, because asking may fix that number, and more is known about the other proofs by then.
	if j.Nonces > 0 && len(p.missing()) == 0 {
		return nil
	}
	solvers, ctx := actor.NewGroup(ctx)
	start := func(c *claim, step func(context.Context) error) {
		solvers.Go(func() error {
			return s.runInTurns(ctx, c, func(ctx context.Context) (bool, error) {
				if err := step(ctx); err != nil || len(p.missing()) > 0 {
					return false, err
				}
				return true, errSolved
			})
		})
	}
	if j.Local {
		start(&j.local, p.locally)
	}
	if j.Remote > 0 {
		start(&j.remote, p.remotely)
	}
	if err := solvers.Wait(); !errors.Is(err, errSolved) {
		return err
	}
	return nil
}

// missing returns the nonce groups to solve. Once there are none, the number of nonces is final, and the job counts as
// work that its disks have.
func (p *passPow) missing() []uint32 {
	p.guard.Lock()
	defer p.guard.Unlock()
	if p.final {
		return nil
	}
	groups := p.work.Missing(p.nonces(p.job))
	if len(groups) == 0 {
		p.final = true
		p.locked(func() { p.job.needsPow = false })
	}
	return groups
}

// locally solves one nonce group, and measures the cores with it.
func (p *passPow) locally(ctx context.Context) error {
	groups := p.missing()
	if len(groups) == 0 {
		return nil
	}
	group := groups[0]
	if p.job.Remote > 0 {
		group = groups[len(groups)-1] // the other machines begin with the first
	}
	var scanning time.Duration
	p.locked(func() { scanning = p.speeds.scanning })
	began := time.Now()
	hashes, err := p.attempt(ctx, group, onThisMachine)
	p.locked(func() {
		took := time.Since(began)
		threads := float64(p.threads)
		p.speeds.hash.add(hashes/threads, took)
		// Scans of other proofs have used the cores meanwhile. Their share is recorded to correct the hash rate.
		p.speeds.shared.add((p.speeds.scanning-scanning).Seconds()/threads, took)
	})
	return err
}

// remotely has other machines solve all nonce groups.
func (p *passPow) remotely(ctx context.Context) error {
	requests, ctx := actor.NewGroup(ctx)
	requests.SetLimit(p.job.Remote)
	for _, group := range p.missing() {
		requests.Go(func() error {
			hashes, err := p.attempt(ctx, group, onOtherMachines)
			p.locked(func() { p.speeds.remote.add(hashes, 0) }) // setRemoteBusy adds the time
			return err
		})
	}
	return requests.Wait()
}

// attempt solves a nonce group unless the other solver is first. It returns the hashes that its own solution is worth.
func (p *passPow) attempt(ctx context.Context, group uint32, remote bool) (hashes float64, err error) {
	attempt, stop := context.WithCancel(ctx)
	defer stop()
	p.guard.Lock()
	p.stops[group] = append(p.stops[group], stop)
	if p.solved[group] {
		stop()
	}
	p.guard.Unlock()
	if err = attempt.Err(); err == nil {
		err = p.work.Solve(attempt, group, remote)
	}
	p.guard.Lock()
	defer p.guard.Unlock()
	if p.solved[group] {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	p.solved[group] = true
	for _, stop := range p.stops[group] {
		stop()
	}
	p.locked(func() { p.job.solved++ })
	return p.job.Hashes, nil
}
