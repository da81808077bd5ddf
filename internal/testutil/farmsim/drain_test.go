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
// both copies. The placement and the schedulers of both servers are real. The inventory is modelled here.
type drain struct {
	sources []*source
	targets []*target
	units   uint32
	bytes   float64
	gap     time.Duration
	// proofs counts those for ATXs.
	proofs atomic.Int32

	mu sync.Mutex
	// linkFree is when the link has sent all that it was given.
	linkFree time.Time
	placedAt time.Time
	// leastMargin is the least time that a proof for an ATX has left of its gap.
	leastMargin time.Duration
}

type source struct {
	*Disk
	identities []*identity
	hiding     chan struct{}
}

type target struct {
	*Disk
	// copies counts the copies that occupy it. The drain's mutex guards it.
	copies int
}

type identity struct {
	seed     uint64
	schedule int
	// placed is the disk that it is to get, and target the disk to which its copy has begun. The drain's mutex guards
	// both, and isCopied.
	placed, target *target
	isCopied       bool

	home atomic.Pointer[Disk]
	// nextGap is in the past while the proof for an ATX is open.
	nextGap atomic.Pointer[time.Time]
}

// simulate runs a test of a drain in virtual time, in which all its waits take place.
// The seed decides the luck of all proofs.
func simulate(t *testing.T, disks, perDisk int, seed uint64, test func(*testing.T, *drain)) {
	synctest.Test(t, func(t *testing.T) { test(t, newDrain(disks, perDisk, seed)) })
}

func newDrain(disks, perDisk int, seed uint64) *drain {
	from := NewServer(network.Mainnet().Post, cores32)
	to := NewServer(network.Mainnet().Post, cores32)
	// One identity of 20 TB fits into no real gap, so it gets the time until its ATX is due.
	gaps := map[int]time.Duration{1: 96 * time.Hour, 4: 24 * time.Hour, 16: 12 * time.Hour}
	d := &drain{units: uint32(unitsPerDisk / perDisk), gap: gaps[perDisk], leastMargin: gaps[perDisk]}
	d.bytes = from.model.Bytes(d.units)
	for i := range disks {
		old := &source{Disk: from.AddDisk(hardDisk), hiding: make(chan struct{}, 2)}
		for k := range perDisk {
			id := &identity{seed: seed<<32 | uint64(i*perDisk+k)<<8, schedule: k % schedules}
			id.home.Store(old.Disk)
			old.identities = append(old.identities, id)
		}
		d.sources = append(d.sources, old)
		d.targets = append(d.targets, &target{Disk: to.AddDisk(hardDisk)})
	}
	return d
}

// run returns the time until the last old copy is deleted. The identities of a disk are divided among four schedules.
func (d *drain) run(ctx context.Context, firstGap time.Duration) time.Duration {
	began := time.Now()
	smeshing, ctx := actor.NewGroup(ctx)
	defer smeshing.Stop()
	var moves sync.WaitGroup
	for _, from := range d.sources {
		for _, id := range from.identities {
			id.nextGap.Store(new(began.Add(firstGap + time.Duration(id.schedule)*epoch/schedules)))
			smeshing.Spawn(func() { d.smesh(ctx, id) })
		}
		moves.Go(func() {
			stagger(from.identities[0].seed)
			for range from.identities {
				id := d.take(from)
				d.copy(ctx, id, from, id.target)
				moves.Go(func() { d.verify(ctx, id, from, id.target) })
			}
		})
	}
	moves.Wait()
	return time.Since(began)
}

func (d *drain) smesh(ctx context.Context, id *identity) {
	for round := uint64(1); actor.Sleep(ctx, time.Until(*id.nextGap.Load())) == nil; round++ {
		opens := time.Now()
		closes := opens.Add(d.gap)
		_, _ = id.home.Load().Prove(ctx, Proof{Seed: id.seed + round, Units: d.units, Deadline: closes})
		d.proofs.Add(1)
		d.mu.Lock()
		d.leastMargin = min(d.leastMargin, time.Until(closes))
		d.mu.Unlock()
		id.nextGap.Store(new(opens.Add(epoch)))
	}
}

// take waits until an identity of a source is placed on a disk that no copy occupies, and begins its copy.
func (d *drain) take(from *source) *identity {
	for {
		if id := d.tryToTake(from); id != nil {
			return id
		}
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

func (d *drain) copy(ctx context.Context, id *identity, from *source, to *target) {
	chore := to.server.Scheduler.NewChore(to.Name, postdata.Copying)
	defer chore.Release()
	for range int(d.bytes / access) {
		chore.Await(ctx)
		stagger(id.seed)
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
	d.mu.Lock()
	defer d.mu.Unlock()
	to.copies--
	id.isCopied = true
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
	stagger(id.seed)
	var reads sync.WaitGroup
	for i, disk := range []*Disk{from.Disk, to.Disk} { // the new copy is read only once the old one is hidden
		chore := disk.server.Scheduler.NewChore(disk.Name, postdata.Verifying)
		chore.Await(ctx)
		reads.Go(func() {
			defer chore.Release()
			for left := d.bytes; left > 0 && ctx.Err() == nil; left -= access {
				stagger(id.seed + uint64(i))
				useDisks(access, disk)
				chore.Await(ctx)
			}
		})
	}
	reads.Wait()
	return ctx.Err() == nil
}
