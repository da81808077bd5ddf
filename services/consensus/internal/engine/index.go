package engine

import (
	"context"
	"math"
	"sync"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// epochsAtOnce is the number of epochs that a start needs. Each has a connection and a core of its own.
const epochsAtOnce = 2

// Index is the part of activation's tables that consensus has in memory: all malicious identities,
// and the ATXs of a range of target epochs (docs/design/scale.md). It only reads the database.
//
// It has one user until Open gives it to an engine, whose lock then guards the cache.
type Index struct {
	*atxcache.Cache
	db    db.Activation
	costs *Costs
	// guard is held for each change of the cache, which observer sees at once.
	guard    sync.Locker
	observer observer

	// The epochs from first up to, and without, next are loaded.
	first, next atomic.Uint32
	// loading is a lock for loaded and for changes of next.
	loading chan struct{}
	// loaded has the last row that was read of each epoch from next on, by its remainder, so that a caller with a
	// short deadline does not lose its work.
	loaded [epochsAtOnce]int64

	// feedMu serialises the reading of the feeds and guards the positions in them.
	feedMu                  sync.Mutex
	atxsRead, maliciousRead int64
}

// observer is notified of the changes of an index.
type observer interface {
	onATX(target wire.EpochID, entry *atxcache.Entry)
	onMalicious(wire.NodeID)
}

// unobserved is the observer of an index without an engine.
type unobserved struct{}

func (unobserved) onATX(wire.EpochID, *atxcache.Entry) {}
func (unobserved) onMalicious(wire.NodeID)             {}

// unguarded is the guard of an index without an engine. Its one user loads epochs side by side, which share no memory.
type unguarded struct{}

func (unguarded) Lock()   {}
func (unguarded) Unlock() {}

// NewIndex returns an empty index. The seed prevents that peers choose colliding keys.
func NewIndex(ctx context.Context, tables db.Activation, seed uint64, costs *Costs) (*Index, error) {
	// The ATXs up to here are read with their epochs.
	end, err := tables.LastATXSeq(ctx)
	if err != nil {
		return nil, err
	}
	return &Index{
		Cache: atxcache.New(seed), db: tables, costs: costs, guard: unguarded{}, observer: unobserved{},
		loading: make(chan struct{}, 1), atxsRead: end,
	}, nil
}

// Cover drops the epochs before first, loads those up to last, and reads the feeds to their ends.
// It is for an index without an engine.
func (x *Index) Cover(ctx context.Context, first, last wire.EpochID) error {
	if uint32(first) < x.first.Load() { // a revert has moved the window back
		x.Evict(math.MaxUint32)
		x.first.Store(0)
		x.next.Store(0)
	}
	x.dropBefore(first)
	if err := x.load(ctx, last); err != nil {
		return err
	}
	return x.follow(ctx)
}

// dropBefore drops the epochs before first. The guard is held.
func (x *Index) dropBefore(first wire.EpochID) {
	x.first.Store(max(x.first.Load(), uint32(first)))
	x.Evict(first)
}

// firstUnloaded returns the first epoch that is yet to be loaded.
func (x *Index) firstUnloaded() wire.EpochID { return wire.EpochID(max(x.first.Load(), x.next.Load())) }

// load returns when the epochs up to last are loaded. The guard is not held.
func (x *Index) load(ctx context.Context, last wire.EpochID) error {
	if last < x.firstUnloaded() {
		return nil
	}
	select {
	case x.loading <- struct{}{}:
		defer func() { <-x.loading }()
	case <-ctx.Done():
		return ctx.Err()
	}
	for from := x.firstUnloaded(); from <= last; from = x.firstUnloaded() {
		var group actor.Group
		to := min(last, from+epochsAtOnce-1)
		for target := from; target <= to; target++ {
			x.open(target)
		}
		for target := from; target <= to; target++ {
			group.Go(func() error { return x.loadEpoch(ctx, target, &x.loaded[target%epochsAtOnce]) })
		}
		if err := group.Wait(); err != nil {
			return err
		}
		x.next.Store(uint32(to) + 1)
	}
	return nil
}

// open makes an epoch accept ATXs, before it is read: so each row arrives by loadEpoch, or by the feed, or by both.
func (x *Index) open(target wire.EpochID) {
	x.guard.Lock()
	defer x.guard.Unlock()
	if x.Epoch(target) == nil && uint32(target) >= x.first.Load() {
		x.Open(target)
		x.loaded[target%epochsAtOnce] = 0
	}
}

// loadEpoch reads the ATXs of a target epoch after the position loaded, which it advances.
func (x *Index) loadEpoch(ctx context.Context, target wire.EpochID, loaded *int64) error {
	defer x.costs.startTimer(workLoadATXs)()
	if target == 0 { // an ATX targets the epoch after its publication, so none targets epoch 0
		return nil
	}
	count, err := x.db.CountATXs(ctx, target-1)
	if err != nil {
		return err
	}
	x.guard.Lock()
	x.Epoch(target).Reserve(int(count))
	x.guard.Unlock()
	return x.db.EpochATXs(ctx, target-1, *loaded, func(rows []activation.Indexed) {
		x.addOfEpoch(target, rows)
		*loaded = rows[len(rows)-1].Seq
	})
}

// addOfEpoch is add for many ATXs of one target epoch, and is several times faster.
func (x *Index) addOfEpoch(target wire.EpochID, rows []activation.Indexed) {
	x.guard.Lock()
	defer x.guard.Unlock()
	x.Epoch(target).AddAll(len(rows),
		func(i int) *atxcache.Entry { return &rows[i].Entry },
		func(added *atxcache.Entry) { x.observer.onATX(target, added) })
}

// add adds those ATXs that are new, and whose epoch is open.
func (x *Index) add(rows []activation.Indexed) {
	x.guard.Lock()
	defer x.guard.Unlock()
	for i := range rows {
		if row := &rows[i]; x.Epoch(row.Target).Add(&row.Entry) {
			x.observer.onATX(row.Target, &row.Entry)
		}
	}
}

// follow reads the feeds to their ends. The guard is not held.
func (x *Index) follow(ctx context.Context) error {
	x.feedMu.Lock()
	defer x.feedMu.Unlock()
	if err := x.followMalicious(ctx); err != nil {
		return err
	}
	for {
		rows, err := x.db.ATXsAfter(ctx, x.atxsRead, feedBatch)
		if err != nil || len(rows) == 0 {
			return err
		}
		x.add(rows)
		x.atxsRead = rows[len(rows)-1].Seq
		if len(rows) < feedBatch {
			return nil
		}
	}
}

// followMalicious reads the feed of malicious identities to its end. The caller holds feedMu.
func (x *Index) followMalicious(ctx context.Context) error {
	for {
		rows, err := x.db.MaliciousAfter(ctx, x.maliciousRead, feedBatch)
		if err != nil || len(rows) == 0 {
			return err
		}
		x.guard.Lock()
		for _, m := range rows {
			x.maliciousRead = m.Seq
			if !x.Malicious(m.Node) { // if this process has found the malfeasance, it has handled it already
				x.observer.onMalicious(m.Node)
			}
			x.SetProof(m.Node, m.Received)
		}
		x.guard.Unlock()
		if len(rows) < feedBatch {
			return nil
		}
	}
}
