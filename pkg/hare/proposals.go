package hare

import (
	"errors"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Errors of adding a proposal (spec 05 §8).
var (
	ErrLayerEvicted  = errors.New("layer's proposals are evicted")
	ErrProposalKnown = errors.New("proposal is already known")
)

// StoredProposal has the values of a valid proposal that hare needs.
type StoredProposal struct {
	ID      wire.ProposalID
	Layer   wire.LayerID
	ATX     wire.ATXID
	Smesher wire.NodeID
	// Flagged proposals are from an identity that equivocated.
	Flagged bool
	// Beacon is the beacon in the reference ballot.
	Beacon wire.Beacon
	// Slots is the number of slots in the reference ballot, and the proposal uses Proofs of them.
	Slots, Proofs uint32
	// FirstProof is the first eligibility proof; nil without any.
	FirstProof *wire.VrfSignature
}

// Proposals holds the proposals of the last layers, for both versions.
type Proposals struct {
	retained uint32
	evicted  wire.LayerID // this layer and all below
	// layers are ascending by ID: each compact message needs them in that order.
	layers map[wire.LayerID][]StoredProposal
}

// NewProposals returns a store for zdist+1 layers. All layers up to the current one are
// evicted (spec 05 §6.1).
func NewProposals(zdist uint32, current wire.LayerID) *Proposals {
	return &Proposals{
		retained: zdist,
		evicted:  current,
		layers:   make(map[wire.LayerID][]StoredProposal),
	}
}

// OnLayer evicts old layers at the start of a layer.
func (s *Proposals) OnLayer(layer wire.LayerID) {
	if uint32(layer) <= s.retained {
		return
	}
	s.evicted = max(s.evicted, layer-wire.LayerID(s.retained)-1)
	for l := range s.layers {
		if l <= s.evicted {
			delete(s.layers, l)
		}
	}
}

// Add stores a proposal. The errors are ErrLayerEvicted and ErrProposalKnown.
func (s *Proposals) Add(p StoredProposal) error {
	if p.Layer <= s.evicted {
		return ErrLayerEvicted
	}
	at, known := s.find(p.Layer, p.ID)
	if known {
		return ErrProposalKnown
	}
	s.layers[p.Layer] = slices.Insert(s.layers[p.Layer], at, p)
	return nil
}

func (s *Proposals) find(layer wire.LayerID, id wire.ProposalID) (int, bool) {
	return slices.BinarySearchFunc(s.layers[layer], id, func(p StoredProposal, id wire.ProposalID) int {
		return wire.Compare20(p.ID, id)
	})
}

// Layer returns the layer's proposals, ascending by ID.
func (s *Proposals) Layer(layer wire.LayerID) []StoredProposal { return slices.Clone(s.layers[layer]) }

// Local returns the layer's proposals with their compact ids (spec 05 §10).
func (s *Proposals) Local(layer wire.LayerID) []LocalProposal {
	stored := s.layers[layer]
	out := make([]LocalProposal, len(stored))
	for i, p := range stored {
		out[i].ID = p.ID
		if p.FirstProof != nil {
			out[i].Compact = (*wire.CompactProposalID)(p.FirstProof[:4])
		}
	}
	return out
}
