package postdata

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// The number of places that are read: a hard disk is about twice as fast at its start as at its end.
	minPlaces, maxPlaces = 8, 64
	// rehearsalNonces are few enough that the cores do not limit a disk.
	rehearsalNonces = 64
	// maxOverrun bounds the reading as a multiple of its planned time. Each place takes at least one read, and a
	// failing disk needs seconds for that.
	maxOverrun = 3
)

// errNoRehearsal is returned if there is nothing to measure.
var errNoRehearsal = fmt.Errorf("%w: a read benchmark needs a directory, and a Pow with its Solver", ErrConfig)

// errNothingRead is returned if no read has ended in the time of a rehearsal.
var errNothingRead = errors.New("the read benchmark was too short to read anything")

// Rehearsal describes a measurement of a disk and of the cores.
type Rehearsal struct {
	// Dirs are complete data on the disk.
	Dirs []Dir
	// Reading is the time in which it reads and scans, at places that are spread over the data, as a proof does.
	Reading time.Duration
	// Hashing is the time in which it hashes, after the solver has built its dataset. That takes gigabytes, so the
	// result is used for all rehearsals of the scheduler within HashingTTL.
	Hashing, HashingTTL time.Duration
}

// Rehearse measures what a proof would get of a disk and of the cores, and writes nothing. Without cfg.Solver the hash
// rate is zero. All proofs with a deadline get their turns first. The scheduler continues with the measured
// rates.
func Rehearse(ctx context.Context, of Rehearsal, cfg ProveConfig) (Rates, error) {
	dirs := of.Dirs
	lacksPow := cfg.Solver != nil && cfg.Pow == nil
	if len(dirs) == 0 || lacksPow {
		return Rates{}, errNoRehearsal
	}
	cfg.setDefaults()
	cfg.Deadline = time.Time{}
	cfg.Progress = nil
	cfg.Params.K2 = math.MaxUint32 // no nonce wins
	r := &rehearsal{Scheduler: cfg.Scheduler, cfg: cfg, devices: make(map[string]uint64)}
	if err := r.readPlaces(ctx, dirs, of.Reading); err != nil {
		return Rates{}, err
	}
	// This job reads nothing. It waits for the cores, and its parts lead to the disks whose rates are set below.
	j, leave := r.addJob(ctx, Job{Devices: r.devices})
	defer leave()
	if cfg.Solver != nil {
		err := r.runInTurns(ctx, &j.local, func(ctx context.Context) (bool, error) {
			err := r.hashUnlessKnown(ctx, &of)
			return err == nil, err
		})
		if err != nil {
			return Rates{}, fmt.Errorf("benchmark k2pow: %w", err)
		}
	}
	rates := Rates{Read: r.reading.rate()}
	rates.CPU.Cores = r.threads
	rates.CPU.HashRate = r.hashing.rate()
	rates.CPU.ScanRate = r.scanning.rate()
	if rates.Read == 0 {
		return Rates{}, errNothingRead
	}
	r.locked(func() {
		r.speeds.scan = r.scanning
		for _, p := range j.parts {
			p.disk.rate = assumed(rates.Read, of.Reading)
		}
	})
	return rates, nil
}

type rehearsal struct {
	*Scheduler
	cfg                        ProveConfig
	devices                    map[string]uint64
	reading, scanning, hashing meter
	// diskSeconds is for how long the disk has been read.
	diskSeconds float64
}

// readPlaces divides a duration among places that are spread evenly over the directories.
func (r *rehearsal) readPlaces(ctx context.Context, dirs []Dir, duration time.Duration) error {
	perDir := (minPlaces + len(dirs) - 1) / len(dirs)
	places := min(perDir*len(dirs), maxPlaces)
	for i := range places {
		middle := (float64(i) + 0.5) / float64(places)
		whole, fraction := math.Modf(middle * float64(len(dirs)))
		dir := dirs[int(whole)]
		if err := r.readAt(ctx, dir, fraction, duration/time.Duration(places)); err != nil {
			return fmt.Errorf("read benchmark of %s: %w", dir, err)
		}
		if r.diskSeconds > maxOverrun*duration.Seconds() {
			break
		}
	}
	return nil
}

// readAt reads a directory from a fraction of its labels on, for a duration or until they end.
func (r *rehearsal) readAt(ctx context.Context, dir Dir, fraction float64, duration time.Duration) error {
	p, err := newProver(dir, wire.Hash32{}, r.cfg)
	if err != nil {
		return err
	}
	p.mayUseCache = false // the cache would answer for a slow disk
	label := uint64(fraction*float64(p.layout.Labels)) / SectorLabels * SectorLabels
	first := label / p.layout.LabelsPerFile
	p.work = provingWork{End: rehearsalNonces, Scanned: make([]uint64, p.layout.Files)}
	for k := range first + 1 { // all earlier labels count as scanned, so that the reading begins at this one
		p.work.Scanned[k] = min(p.layout.InFile(k), label-p.layout.FirstOf(k)) * post.LabelSize
	}
	var device string
	for name, files := range p.disks {
		if slices.Contains(files, first) {
			device = name
		}
	}
	// Only the device's name matters: a rehearsal has no number of bytes that it must read.
	r.devices[device] = 0
	j, leave := r.addJob(ctx, Job{Devices: map[string]uint64{device: 0}})
	defer leave()
	var here meter
	// Times are added, and not rates: proofs spend longer at the slow places.
	defer func() {
		r.diskSeconds += here.seconds
		if size := float64(p.layout.Labels * post.LabelSize); here.amount > 0 {
			r.reading = meter{r.reading.amount + size, r.reading.seconds + size/here.rate()}
		}
	}()
	return r.runInTurns(ctx, &j.parts[0].claim, func(ctx context.Context) (bool, error) {
		reading, stop := context.WithTimeout(ctx, duration)
		defer stop()
		turn := r.turn(j.parts[0])
		turn.reading = &here
		turn.scanning = &r.scanning
		_, err := p.Read(reading, turn)
		if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
			err = nil
		}
		return err == nil, err
	})
}

// hashUnlessKnown sets the rate of hashing. The caller has the turn for k2pow, so one of many rehearsals hashes.
func (r *rehearsal) hashUnlessKnown(ctx context.Context, of *Rehearsal) error {
	var at time.Time
	r.locked(func() {
		r.hashing = r.speeds.rehearsed
		at = r.speeds.rehearsedAt
	})
	if time.Since(at) < of.HashingTTL {
		return nil
	}
	if err := r.hash(ctx, of.Hashing); err != nil {
		return err
	}
	r.locked(func() {
		r.speeds.hash = r.hashing
		r.speeds.shared = meter{amount: 0, seconds: r.hashing.seconds} // scanning counts as having taken no core
		r.speeds.rehearsed = r.hashing
		r.speeds.rehearsedAt = time.Now()
	})
	return nil
}

// hash counts the hashes of all threads in a duration.
func (r *rehearsal) hash(ctx context.Context, duration time.Duration) error {
	var easy post.PowTask
	for i := range easy.Difficulty {
		easy.Difficulty[i] = 0xff
	}
	// A trivial task makes the solver build its dataset, which must not count as hashing.
	if _, err := r.cfg.Solver.Solve(ctx, easy); err != nil {
		return err
	}
	threads, hashing := actor.NewGroup(ctx)
	var hashes atomic.Uint64
	began := time.Now()
	for thread := range r.threads {
		threads.Go(func() error {
			cpu.Nice(r.cfg.Nice)
			r.cfg.Cores.Pin(thread)
			for {
				if _, err := easy.Check(r.cfg.Pow, hashes.Add(1)); err != nil || time.Since(began) >= duration {
					return err
				}
				if hashing.Err() != nil {
					return canceled(hashing)
				}
			}
		})
	}
	err := threads.Wait()
	r.hashing = meter{float64(hashes.Load()) / float64(r.threads), time.Since(began).Seconds()}
	return err
}
