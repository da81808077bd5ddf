package hare

import (
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Params are the parameters of one hare version (spec 05 §1.1).
type Params struct {
	network.HareParams
	// Hare4 selects the version.
	Hare4            bool
	LayersPerEpoch   uint32
	EffectiveGenesis wire.LayerID
	LayerDuration    time.Duration
	// Zdist is the number of layers for which tortoise waits for hare.
	Zdist  uint32
	Strict strict.Rules
}

// ErrParams means that the parameters are invalid.
var ErrParams = errors.New("invalid hare parameters")

// Validate returns ErrParams for invalid parameters (spec 05 §1.1). Hare4's timing is
// not compared with tortoise's, as in go-spacemesh.
func (p Params) Validate() error {
	if p.LayersPerEpoch == 0 {
		return fmt.Errorf("%w: epochs have no layers", ErrParams)
	}
	if p.Enable && p.disableLayer() <= p.EnableLayer {
		return fmt.Errorf("%w: disabled at %d before enabled at %d", ErrParams, p.DisableLayer, p.EnableLayer)
	}
	last := p.RoundStart(wire.IterRound{Iter: p.IterationsLimit, Round: wire.Hardlock})
	if limit := time.Duration(p.Zdist) * p.LayerDuration; !p.Hare4 && last > limit {
		return fmt.Errorf("%w: sessions last %v, tortoise waits %v", ErrParams, last, limit)
	}
	return nil
}

func (p Params) disableLayer() wire.LayerID {
	if p.DisableLayer == 0 {
		return ^wire.LayerID(0)
	}
	return p.DisableLayer
}

// maxProposals returns the length of the longest list that a first message can carry.
func (p Params) maxProposals() int {
	if p.Hare4 {
		return wire.MaxCompactResponse
	}
	return wire.MaxHareProposals
}

// Runs reports whether this version handles the layer (spec 05 §6.1).
func (p Params) Runs(layer wire.LayerID) bool {
	return p.Enable && layer > p.EffectiveGenesis && layer >= p.EnableLayer && layer < p.disableLayer()
}

// RoundStart returns the time from the start of the layer to a round (spec 05 §6.2).
func (p Params) RoundStart(at wire.IterRound) time.Duration {
	if abs := at.Absolute(); abs > 0 {
		return p.PreroundDelay + time.Duration(abs-1)*p.RoundDuration
	}
	return p.PreroundDelay
}

// seats returns the size of the committee in a round of a layer (spec 05 §2.8).
func (p Params) seats(layer wire.LayerID, round wire.HareRound) int {
	if round == wire.Propose {
		return int(p.Leaders)
	}
	return int(p.CommitteeFor(layer))
}

// Seat returns the oracle's input for an identity in a round of a layer (spec 05 §2.8).
func (p Params) Seat(
	layer wire.LayerID, at wire.IterRound, node wire.NodeID, proof wire.VrfSignature,
) eligibility.Seat {
	return eligibility.Seat{
		Layer: layer, Round: at.Absolute(), Committee: p.seats(layer, at.Round), Node: node, Proof: proof,
	}
}
