package strict

import (
	"encoding/binary"
	"math"
	"math/bits"
	"time"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// CountedLeavesPerSecond is the work of a PoET that counts for each second of an epoch. One core with SHA instructions
// does more in a round of half an epoch. So a private PoET gains no weight, however long it runs (spec 10 §3).
const CountedLeavesPerSecond = 25_000

// Rules are the strict rules of one network.
type Rules struct {
	// From is the first epoch in which the rules apply; 0 is never.
	From                      wire.EpochID
	LayersPerEpoch, LayerSize uint32
	// MinWeights are the network's minimal weights of an active set.
	MinWeights []network.EpochWeight
	// MaxTicks is the number of ticks of an ATX that count.
	MaxTicks uint64
}

// Of returns the rules of a network. Their numbers are set also if they never apply.
func Of(n *network.Params) Rules {
	epoch := n.LayerDuration * time.Duration(n.LayersPerEpoch)
	leaves := uint64(epoch/time.Second) * CountedLeavesPerSecond
	return Rules{
		From: n.RuleVersions.StrictFrom(), LayersPerEpoch: n.LayersPerEpoch, LayerSize: n.LayerAverageSize,
		MinWeights: n.Tortoise.MinimalActiveSetWeight,
		MaxTicks:   max(leaves/max(n.TickSize, 1), 1),
	}
}

// InEpoch reports whether the rules apply to the messages of an epoch, and to the ATXs that are published in it.
func (r *Rules) InEpoch(epoch wire.EpochID) bool { return r.From > 0 && epoch >= r.From }

// InLayer reports whether the rules apply to the messages of a layer.
func (r *Rules) InLayer(layer wire.LayerID) bool {
	return r.From > 0 && r.InEpoch(layer.Epoch(r.LayersPerEpoch))
}

// MaxSlots returns the number of slots that all identities have together in an epoch. No ballot may declare more.
func (r *Rules) MaxSlots() uint32 {
	return uint32(min(uint64(r.LayerSize)*uint64(r.LayersPerEpoch), math.MaxUint32))
}

// BindProofs turns an opinion hash into the hash that a ballot with some proofs signs, and back again (spec 10 §4). The
// signature does not cover the proofs, so any peer could otherwise remove some of them, and with them the weight.
func (r *Rules) BindProofs(layer wire.LayerID, hash wire.Hash32, proofs int) wire.Hash32 {
	if proofs > 1 && r.InLayer(layer) {
		bound := binary.LittleEndian.Uint32(hash[:]) ^ uint32(proofs-1)
		binary.LittleEndian.PutUint32(hash[:], bound)
	}
	return hash
}

// Claim says how a declaration compares with what a node knows (spec 10 §5).
type Claim uint8

// Claims.
const (
	// Plausible is the claim of an identity that sees about the same weight as this node.
	Plausible Claim = iota
	// Concentrated has too few slots, so that one ballot carries the weight of many layers.
	Concentrated
	// Inflated has too many slots. An honest identity claims that if it knew only a small part of the network.
	Inflated
	// Contradicted belongs to an ATX with two different declarations, which has no weight in its epoch.
	Contradicted
)

// CountsAtOnce reports whether a ballot with the claim may be rewarded, and may vote without a delay.
func (c Claim) CountsAtOnce() bool { return c == Plausible || c == Inflated }

// The factors by which a plausible number of slots may differ from the fair one.
const (
	maxConcentration = 2
	maxInflation     = 4
)

// ClaimOf compares declared slots with the fair number for a weight. total is the weight of all known ATXs for the
// epoch. The result is never Contradicted, because that needs other ballots.
func (r *Rules) ClaimOf(epoch wire.EpochID, slots uint32, weight, total uint64) Claim {
	total = max(total, weight, network.MinWeight(r.MinWeights, epoch), 1)
	fair := max(portion(uint64(r.MaxSlots()), weight, total), 1)
	switch declared := uint64(slots); {
	case declared*maxConcentration < fair:
		return Concentrated
	case declared > fair*maxInflation:
		return Inflated
	}
	return Plausible
}

// quorumDivisor makes the quorum a third. An identity that chooses a plausible number of slots after its draws has on
// average up to 1 + ln(maxConcentration · maxInflation) = 3.1 times its due weight in the layers of its choice. So a
// tenth of the weight stays below that quorum.
const quorumDivisor = 3

// BeaconQuorum returns the weight of ballots that a beacon needs before a node adopts it from them (spec 10 §9). total
// is the weight of all known ATXs for the epoch, current is the layer of the clock, and minSlots is the network's
// beacon-sync-weight-units. The result is at least 1.
func (r *Rules) BeaconQuorum(epoch wire.EpochID, current wire.LayerID, total uint64, minSlots uint32) uint64 {
	first := epoch.FirstLayer(r.LayersPerEpoch)
	begun := min(uint64(max(current, first)-first)+1, uint64(r.LayersPerEpoch))
	due := portion(total, begun, uint64(r.LayersPerEpoch))
	allSlots := uint64(max(r.MaxSlots(), 1))
	least := portion(total, min(uint64(minSlots), allSlots), allSlots)
	return max(due/quorumDivisor, least, 1)
}

// portion returns amount·part/whole, rounded down. part must not exceed whole.
func portion(amount, part, whole uint64) uint64 {
	high, low := bits.Mul64(amount, part)
	quotient, _ := bits.Div64(high, low, whole)
	return quotient
}
