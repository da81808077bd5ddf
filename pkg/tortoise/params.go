package tortoise

import (
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Params are the network's parameters (spec 06 §2), in layers unless stated otherwise.
type Params struct {
	LayersPerEpoch uint32
	// EffectiveGenesis is the last layer before smeshers vote.
	EffectiveGenesis wire.LayerID
	// Hdist is the number of layers in which hare's output applies before votes decide.
	Hdist uint32
	// Zdist is the number of layers for which hare's output is awaited.
	Zdist uint32
	// Window is the number of verified layers that are retained.
	Window uint32
	// Windows are exceptions to Window; the first match applies.
	Windows []WindowInterval
	// MaxExceptions limits the supported and rejected blocks in an encoded ballot.
	MaxExceptions int
	// BadBeaconDelay is the number of layers after which a ballot with another beacon counts.
	BadBeaconDelay uint32
	// FollowsMajority makes the local votes and the state follow the votes that were cast, however much weight was
	// expected (docs/design/consensus.md). It changes no verdict. Without it, the votes are exactly those of
	// spec 06 §9.9.
	FollowsMajority bool
	// Trusted has the layers that are decided without votes (docs/design/consensus.md). Trust replaces it.
	Trusted History
	// Seed should be random and secret, so that peers cannot choose colliding IDs. No result depends on it.
	Seed   uint64
	Strict strict.Rules
}

// WindowInterval is the window for layers First to Last, both included.
type WindowInterval struct {
	First, Last wire.LayerID
	Window      uint32
}

// WindowAt returns the window that applies at a layer (spec 06 §2).
func (p *Params) WindowAt(layer wire.LayerID) uint32 {
	for _, interval := range p.Windows {
		if layer >= interval.First && layer <= interval.Last {
			return interval.Window
		}
	}
	return p.Window
}

// within reports whether a layer is at most distance layers old at last (spec 06 §1).
func within(distance uint32, layer, last wire.LayerID) bool {
	return uint64(layer)+uint64(distance) > uint64(last)
}

// maxChain limits the number of layers on which one ballot votes. It exceeds any window, and bounds the cost of a
// ballot with a far layer. A network that has stalled for longer needs a later effective genesis
// (docs/design/consensus.md).
const maxChain = 1 << 17

// LastVotable returns the last layer for which a node can encode votes, until it evicts further layers.
func LastVotable(evicted wire.LayerID) wire.LayerID { return evicted + maxChain }

// ParamsOf returns the parameters of a network. genesis is the effective genesis, which
// is later after a checkpoint.
func ParamsOf(n *network.Params, genesis wire.LayerID) Params {
	p := Params{
		LayersPerEpoch: n.LayersPerEpoch, EffectiveGenesis: genesis,
		Hdist: n.Tortoise.Hdist, Zdist: n.Tortoise.Zdist, Window: n.Tortoise.WindowSize,
		MaxExceptions:   int(n.Tortoise.MaxExceptions),
		BadBeaconDelay:  n.Tortoise.BadBeaconDelayLayers,
		Strict:          strict.Of(n),
		FollowsMajority: true,
	}
	if p.BadBeaconDelay == 0 {
		p.BadBeaconDelay = n.LayersPerEpoch
	}
	for _, w := range n.Tortoise.HistoricalWindows {
		p.Windows = append(p.Windows, WindowInterval{First: w.Start, Last: w.End, Window: w.Window})
	}
	return p
}
