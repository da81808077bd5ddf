package engine

import (
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Claim compares the slots that an ATX has declared with the known weight, and with its other ballots (spec 10 §5).
func (e *Engine) Claim(epoch wire.EpochID, atx wire.ATXID, slots uint32) strict.Claim {
	e.mu.RLock()
	defer e.mu.RUnlock()
	return e.tortoise.Claim(epoch, atx, slots)
}

// beaconQuorum returns the weight of ballots from which an epoch's beacon is adopted; 0 without the strict rules. The
// caller holds mu.
func (e *Engine) beaconQuorum(epoch wire.EpochID) uint64 {
	if !e.strict.InEpoch(epoch) {
		return 0
	}
	return e.strict.BeaconQuorum(epoch, e.currentLayer(), e.tortoise.Weight(epoch), e.params.Beacon.SyncWeightUnits)
}

// mayVoteOnBeacon reports whether a ballot counts towards that quorum (spec 10 §9). The quorum grows with the layers
// that have begun. So the strict rules leave out each way to move weight into them: ballots of later layers, slots that
// were chosen for the purpose, and further ballots for the same slots. The caller holds mu.
func (e *Engine) mayVoteOnBeacon(layer wire.LayerID, smesher wire.NodeID, atx wire.ATXID, slots uint32) bool {
	if !e.strict.InLayer(layer) {
		return true
	}
	isPlausible := e.tortoise.Claim(e.params.Epoch(layer), atx, slots) == strict.Plausible
	return layer <= e.currentLayer() && isPlausible && !e.index.Malicious(smesher)
}
