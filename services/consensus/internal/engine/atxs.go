package engine

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/hugepage"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// coverIndex loads the ATXs for the ballots of a range of layers, which may be empty.
func (e *Engine) coverIndex(ctx context.Context, first, last wire.LayerID) (err error) {
	if e.index == nil {
		if e.index, err = NewIndex(ctx, e.deps.DB, e.deps.Seed, e.deps.Costs); err != nil {
			return err
		}
	}
	return e.index.Cover(ctx, e.params.Epoch(first), e.params.Epoch(max(first, last)))
}

// attachIndex makes the engine's lock guard the index, and the restored tortoise count its changes.
// The caller holds mu.
func (e *Engine) attachIndex() {
	e.index.guard = &e.mu
	e.index.observer = e
	e.index.dropBefore(e.params.Epoch(e.tortoise.Status().Evicted + 1))
}

// onATX implements observer.
func (e *Engine) onATX(target wire.EpochID, entry *atxcache.Entry) {
	if err := e.tortoise.OnATX(target, countedATX(entry)); err != nil {
		e.deps.Log.Warn("ATX weight not counted", telemetry.KeyATX, entry.ID, telemetry.KeyErr, err)
	}
}

// onMalicious implements observer.
func (e *Engine) onMalicious(node wire.NodeID) { e.tortoise.OnMalfeasance(node) }

// errTooFarAhead means that an object is for an epoch that the node has yet to come near.
var errTooFarAhead = errors.New("the epoch is too far ahead")

// minReach is how many layers after the processed one ballots are accepted at least. Syncing is
// ahead by up to 128.
const minReach = 256

// loadIfNear loads the ATXs up to an epoch that a peer names. It refuses epochs that are far ahead, or
// the peers of a node that syncs could make it load the whole history at once.
func (e *Engine) loadIfNear(ctx context.Context, epoch wire.EpochID) error {
	if epoch < e.index.firstUnloaded() {
		return nil
	}
	layersAhead := max(e.params.Tortoise.WindowSize, e.params.LayersPerEpoch, minReach)
	lastAllowed := (uint64(e.processed.Load()) + uint64(layersAhead)) / uint64(e.params.LayersPerEpoch)
	current := uint64(e.params.Epoch(e.currentLayer()))
	if lastAllowed+1 >= current { // the node is nearly synced, and ballots need their sets from here on
		lastAllowed = max(lastAllowed, current+2) // an ATX may be published one epoch early (spec 04 §9)
	}
	if uint64(epoch) > lastAllowed {
		return fmt.Errorf("epoch %d: %w", epoch, errTooFarAhead)
	}
	return e.index.load(ctx, epoch)
}

// upcomingAt returns the clock's epoch, or the next one from shortly before its ATXs are needed.
func upcomingAt(params *network.Params, now time.Time) wire.EpochID {
	lead := max(params.ActiveSet.Window, params.Beacon.GracePeriod) + 2*params.LayerDuration
	return params.Epoch(params.Clock().LayerAt(now.Add(lead)))
}

// CoverStart is Cover for the epochs that an engine would need if it was opened now.
func (x *Index) CoverStart(ctx context.Context, tables db.Queries, params *network.Params, now time.Time) error {
	followed, err := tables.LastFollowed(ctx)
	if err != nil {
		return err
	}
	settled, err := tables.LastSettled(ctx)
	if err != nil {
		return err
	}
	counting := tortoise.ParamsOf(params, params.EffectiveGenesis())
	start := counting.RecoveryStart(settled)
	// While the leader syncs, the clock is far ahead.
	return x.Cover(ctx, params.Epoch(start), min(upcomingAt(params, now), params.Epoch(max(start, followed))+1))
}

// tortoiseIndex gives the tortoise access to the ATX cache. The engine's lock is held.
type tortoiseIndex struct{ cache *atxcache.Cache }

// ATX implements tortoise.ATXIndex.
func (x tortoiseIndex) ATX(target wire.EpochID, id wire.ATXID) (tortoise.ATX, bool) {
	atxs := x.cache.Epoch(target)
	number, ok := atxs.Number(&id) // Get would allocate
	if !ok {
		return tortoise.ATX{}, false
	}
	return numberedATX(new(atxs.View()), number), true
}

func numberedATX(atxs *atxcache.View, number uint32) tortoise.ATX {
	entry := atxs.At(number)
	atx := countedATX(&entry)
	atx.Number = number
	return atx
}

// Heights implements tortoise.ATXIndex.
func (x tortoiseIndex) Heights(target wire.EpochID) []uint64 {
	atxs := x.cache.Epoch(target).View()
	heights := hugepage.Make[uint64](atxs.Len())[:0]
	for _, entry := range atxs.All {
		if !x.cache.Excluded(entry.NodeID) {
			heights = append(heights, entry.Height())
		}
	}
	return heights
}

func countedATX(entry *atxcache.Entry) tortoise.ATX {
	return tortoise.ATX{Node: entry.NodeID, Weight: entry.Weight, Height: entry.Height()}
}

// votingATX is what the validation of a ballot needs of an ATX.
func votingATX(entry *atxcache.Entry) proposal.ATX {
	return proposal.ATX{Node: entry.NodeID, Weight: entry.Weight, Nonce: entry.Nonce}
}
