package postdata

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Job describes a proof to a Scheduler.
type Job struct {
	// Devices has the bytes of the data by physical device.
	Devices map[string]uint64
	// Deadline is the end of the gap. A job that is past it comes after the others, and one without it comes last.
	Deadline time.Time
	// Nonces is the number in a pass. With 0 the scheduler chooses it, by Model and the speeds that it has measured.
	Nonces uint32
	Model  *forecast.Model
	// Hashes is what the k2pow of a nonce group needs on average.
	Hashes float64
	// Local is true if this machine solves k2pow. Remote is how many nonce groups other machines get at a time.
	Local  bool
	Remote int
}

// Work is the steps of a proof, which a Scheduler calls when it is their turn. Prove implements it with files; a
// simulation needs none. Solve and Read are called concurrently, and must return soon after their context ends.
type Work interface {
	// Missing returns the nonce groups that lack k2pow if the pass is to have a number of nonces. A pass whose reading
	// has begun keeps its own number.
	Missing(nonces uint32) []uint32
	// Solve solves the k2pow of a nonce group, on this machine or on others.
	Solve(ctx context.Context, group uint32, remote bool) error
	// Read scans what the pass has not scanned on a disk, until it finds the proof.
	Read(ctx context.Context, turn *Turn) (found bool, err error)
	// EndPass returns the number of nonces of a pass that has ended. Without a proof it begins the next pass, or fails.
	EndPass() (nonces uint32, err error)
}

// Cost is what a proof has used since it was begun or resumed.
type Cost struct {
	// Device names the physical devices, separated by commas.
	Device string
	// Bytes were read in all Passes. Nonces is the number in the last one.
	Bytes          uint64
	Nonces, Passes uint32
	// K2Pow is the time of solving, and Reading the time in which the proof had its disk. Neither includes waiting.
	K2Pow, Reading time.Duration
	// Rates are the scheduler's moving averages at the end, for the slowest of the devices. Read is the proof's own
	// rate, if it has read long enough to have one.
	Rates Rates
}

// errFound ends the reading of a proof's other disks.
var errFound = errors.New("proof found")

// Run does the work of a proof, pass by pass. Each pass solves a k2pow for each group of 16 nonces, and then scans all
// labels. Run fails with the work's error, or with ErrCanceled.
func (s *Scheduler) Run(ctx context.Context, of Job, w Work) (Cost, error) {
	j, leave := s.addJob(ctx, of)
	defer leave()
	for passes := uint32(1); ; passes++ {
		if err := s.solve(ctx, j, w); err != nil {
			return Cost{}, err
		}
		found, err := s.read(ctx, j, w)
		if err != nil {
			return Cost{}, err
		}
		nonces, err := w.EndPass()
		if found || err != nil {
			return s.cost(j, passes, nonces), err
		}
		s.locked(func() {
			j.needsPow = true
			j.solved = 0
			for _, p := range j.parts {
				p.left = j.Devices[p.disk.name]
			}
		})
	}
}

// read reads each of the job's disks in its own turn.
func (s *Scheduler) read(ctx context.Context, j *job, w Work) (found bool, err error) {
	disks, reading := actor.NewGroup(ctx)
	for _, p := range j.parts {
		disks.Go(func() error {
			return s.runInTurns(reading, &p.claim, func(ctx context.Context) (bool, error) {
				found, err := w.Read(ctx, s.turn(p))
				s.locked(func() { p.recordOutcome(err != nil && ctx.Err() == nil) })
				if found {
					return true, errFound
				}
				return err == nil, err
			})
		})
	}
	if err = disks.Wait(); errors.Is(err, errFound) {
		return true, nil
	}
	return false, err
}

// recordOutcome notes how a turn on the disk has ended. A failure counts until the job's deadline, or for a while if it
// has none ahead. The caller holds the mutex.
func (p *part) recordOutcome(failed bool) {
	switch now := time.Now(); {
	case !failed:
		p.disk.failedUntil = time.Time{}
	case p.job.Deadline.After(now):
		p.disk.failedUntil = p.job.Deadline
	default:
		p.disk.failedUntil = now.Add(reserve)
	}
}

// cost sums up a job. Its disks are read at the same time, so the slowest one gives the time and the rate.
func (s *Scheduler) cost(j *job, passes, nonces uint32) Cost {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := j.cost
	c.Device = strings.Join(sortedKeys(j.Devices), ",")
	c.Passes = passes
	c.Nonces = nonces
	c.K2Pow = max(j.local.held, j.remote.held)
	c.Rates.CPU = s.cpu(j)
	for i, p := range j.parts {
		rate := p.disk.rate.rate()
		if p.read.seconds >= forecast.MinReading.Seconds() {
			rate = p.read.rate()
		}
		c.Reading = max(c.Reading, p.held)
		if i == 0 || rate < c.Rates.Read {
			c.Rates.Read = rate
		}
	}
	return c
}

func sortedKeys(devices map[string]uint64) []string { return slices.Sorted(maps.Keys(devices)) }
