package farmsim

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/network"
)

const (
	// unitsPerDisk are 19.8 TB.
	unitsPerDisk = 288
	// linkPayload is what TCP carries at 10 Gbit/s, with frames of 1,500 bytes.
	linkPayload = 1.177e9
	// access is the bytes between two requests of a chore for its turn. A real access is a thousand times shorter.
	access = 4 << 30
	epoch  = 14 * 24 * time.Hour
	// hidingMargin is the time before a proof in which no verification begins.
	hidingMargin = epoch / 28
	schedules    = 4
)

// drain empties one server to another, with the real passes: a copy, a trial proof, and a comparison that reads
// both copies. The schedulers of both servers are real. The queue and the inventory are modelled here.
type drain struct {
	sources []*source
	targets []*target
	units   uint32
	bytes   float64
	// proofs counts those for ATXs, and late those that have missed their gap.
	proofs, late atomic.Int32

	mu sync.Mutex
	// linkFree is when the link has sent all that it was given.
	linkFree time.Time
}

type source struct {
	*Disk
	identities []*identity
	hiding     chan struct{}
}

type target struct {
	*Disk
	// copies counts the copies that occupy it, and inGap its identities of each schedule. The drain's mutex guards
	// all numbers.
	units, copies int
	inGap         [schedules]int
}

type identity struct {
	seed uint64
	home atomic.Pointer[Disk]
	// nextGap is in the past while the proof for an ATX is open.
	nextGap atomic.Pointer[time.Time]
}

// simulate runs a test of a drain in virtual time, in which all its waits take place.
func simulate(t *testing.T, disks, perDisk int, test func(*testing.T, *drain)) {
	synctest.Test(t, func(t *testing.T) { test(t, newDrain(disks, perDisk)) })
}

func newDrain(disks, perDisk int) *drain {
	from := NewServer(network.Mainnet().Post, cores32)
	to := NewServer(network.Mainnet().Post, cores32)
	d := &drain{units: uint32(unitsPerDisk / perDisk)}
	d.bytes = from.model.Bytes(d.units)
	for i := range disks {
		old := &source{Disk: from.AddDisk(hardDisk), hiding: make(chan struct{}, 2)}
		for k := range perDisk {
			id := &identity{seed: uint64(i*perDisk+k) << 8}
			id.home.Store(old.Disk)
			old.identities = append(old.identities, id)
		}
		d.sources = append(d.sources, old)
		d.targets = append(d.targets, &target{Disk: to.AddDisk(hardDisk)})
	}
	return d
}

// run returns the time until the last old copy is deleted. The identities of a disk are divided among four schedules.
func (d *drain) run(ctx context.Context, firstGap, gap time.Duration) time.Duration {
	began := time.Now()
	smeshing, ctx := actor.NewGroup(ctx)
	defer smeshing.Stop()
	var moves sync.WaitGroup
	for _, from := range d.sources {
		for i, id := range from.identities {
			id.nextGap.Store(new(began.Add(firstGap + time.Duration(i%schedules)*epoch/schedules)))
			smeshing.Spawn(func() { d.smesh(ctx, id, gap) })
		}
		moves.Go(func() {
			for i, id := range from.identities {
				to := d.takeTarget(i % schedules)
				d.copy(ctx, from, to)
				moves.Go(func() { d.verify(ctx, id, from, to) })
			}
		})
	}
	moves.Wait()
	return time.Since(began)
}

func (d *drain) smesh(ctx context.Context, id *identity, gap time.Duration) {
	for round := uint64(1); actor.Sleep(ctx, time.Until(*id.nextGap.Load())) == nil; round++ {
		opens := time.Now()
		_, _ = id.home.Load().Prove(ctx, Proof{Seed: id.seed + round, Units: d.units, Deadline: opens.Add(gap)})
		d.proofs.Add(1)
		if time.Since(opens) > gap {
			d.late.Add(1)
		}
		id.nextGap.Store(new(opens.Add(epoch)))
	}
}

// takeTarget waits for a disk that no copy occupies, and prefers the emptiest. In place of the forecast that the
// real placement follows (docs/design/storage.md), a new disk gets no more proofs in a gap than an old disk has had.
func (d *drain) takeTarget(schedule int) (best *target) {
	maxInGap := max(1, len(d.sources[0].identities)/schedules)
	for {
		d.mu.Lock()
		for _, to := range d.targets {
			isFree := to.copies == 0 && to.units < unitsPerDisk && to.inGap[schedule] < maxInGap
			if isFree && (best == nil || to.units < best.units) {
				best = to
			}
		}
		if best != nil {
			best.units += int(d.units)
			best.copies++
			best.inGap[schedule]++
			d.mu.Unlock()
			return best
		}
		d.mu.Unlock()
		time.Sleep(step)
	}
}

func (d *drain) occupy(to *target, copies int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	to.copies += copies
}

// stallsPerByte is the seconds for which a copy waits for its target: a seek to each part that it reads back, and two
// seeks and two rotations for each sync.
const stallsPerByte = 0.012/(64<<20) + 2*(0.012+0.008)/(256<<20)

func (d *drain) copy(ctx context.Context, from *source, to *target) {
	chore := to.server.Scheduler.NewChore(to.Name, postdata.Copying)
	defer chore.Release()
	defer d.occupy(to, -1)
	for range int(d.bytes / access) {
		chore.Await(ctx)
		for !from.server.Scheduler.MaySupply(from.Name) {
			chore.Release()
			d.occupy(to, -1)
			time.Sleep(step)
			d.occupy(to, 1)
		}
		arrives := d.send()
		useDisks(access, from.Disk, to.Disk)
		time.Sleep(time.Until(arrives))
		useDisks(access/16, to.Disk) // it is read back
		time.Sleep(seconds(access * stallsPerByte))
	}
}

// send returns when the link has carried one more access.
func (d *drain) send() time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.linkFree = time.Now().Add(max(time.Until(d.linkFree), 0) + seconds(access/linkPayload))
	return d.linkFree
}

// useDisks reads or writes on some disks at once. That slows down all else on them, also proofs.
func useDisks(bytes float64, disks ...*Disk) {
	var took time.Duration
	for _, disk := range disks {
		disk.server.locked(func() {
			disk.readers++
			took = max(took, seek+seconds(bytes/disk.sharedRate()))
		})
	}
	time.Sleep(took)
	for _, disk := range disks {
		disk.server.locked(func() { disk.readers-- })
	}
}

// verify repeats a comparison that a proof for an ATX has ended.
func (d *drain) verify(ctx context.Context, id *identity, from *source, to *target) {
	trialTime := epoch/7 + seconds(d.bytes/20e6)
	_, _ = to.Prove(ctx, Proof{Seed: id.seed, Units: d.units, Deadline: time.Now().Add(trialTime)})
	id.home.Store(to.Disk)
	for time.Until(*id.nextGap.Load()) < hidingMargin || !d.compare(ctx, id, from, to) {
		time.Sleep(step)
	}
}

func (d *drain) compare(ctx context.Context, id *identity, from *source, to *target) (passed bool) {
	ctx, cancel := context.WithDeadline(ctx, *id.nextGap.Load())
	defer cancel()
	from.hiding <- struct{}{}
	defer func() { <-from.hiding }()
	var reads sync.WaitGroup
	for _, disk := range []*Disk{from.Disk, to.Disk} { // the new copy is read only once the old one is hidden
		chore := disk.server.Scheduler.NewChore(disk.Name, postdata.Verifying)
		chore.Await(ctx)
		reads.Go(func() {
			defer chore.Release()
			for left := d.bytes; left > 0 && ctx.Err() == nil; left -= access {
				useDisks(access, disk)
				chore.Await(ctx)
			}
		})
	}
	reads.Wait()
	return ctx.Err() == nil
}
