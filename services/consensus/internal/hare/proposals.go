package hare

import (
	"sync"

	protocol "github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Accepted is a valid proposal, with the epoch data of its reference ballot.
type Accepted struct {
	Proposal *wire.Proposal
	// Beacon and Slots come from the epoch data in force.
	Beacon wire.Beacon
	Slots  uint32
	// Malicious is set if the ballot showed an equivocation.
	Malicious bool
}

// Proposals stores the proposals of the last layers, for hare and for making blocks. It
// is safe for concurrent use.
type Proposals struct {
	mu     sync.RWMutex
	known  *protocol.Proposals
	bodies map[wire.LayerID]map[wire.ProposalID]Accepted
	// listed has the transactions of the bodies.
	listed map[wire.LayerID]map[wire.TransactionID]struct{}
	keep   uint32
}

// NewProposals returns a store for zdist+1 layers. Proposals of the given layer and
// below are too late (spec 05 §6.1).
func NewProposals(zdist uint32, passed wire.LayerID) *Proposals {
	return &Proposals{
		known:  protocol.NewProposals(zdist, passed),
		bodies: make(map[wire.LayerID]map[wire.ProposalID]Accepted),
		listed: make(map[wire.LayerID]map[wire.TransactionID]struct{}),
		keep:   zdist,
	}
}

// Add stores a proposal. The errors are pkg/hare's ErrLayerEvicted and ErrProposalKnown.
func (s *Proposals) Add(a Accepted) error {
	p := a.Proposal
	stored := protocol.StoredProposal{
		ID: p.ID(), Layer: p.Layer, ATX: p.AtxID, Smesher: p.SmesherID, Flagged: a.Malicious, Beacon: a.Beacon,
		Slots: a.Slots, Proofs: uint32(len(p.EligibilityProofs)),
	}
	if len(p.EligibilityProofs) > 0 {
		stored.FirstProof = &p.EligibilityProofs[0].Sig
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.known.Add(stored); err != nil {
		return err
	}
	if s.bodies[p.Layer] == nil {
		s.bodies[p.Layer] = make(map[wire.ProposalID]Accepted)
		s.listed[p.Layer] = make(map[wire.TransactionID]struct{})
	}
	s.bodies[p.Layer][stored.ID] = a
	listed := s.listed[p.Layer]
	for _, id := range p.TxIDs {
		listed[id] = struct{}{}
	}
	return nil
}

// Unlisted returns the transactions that no stored proposal of the layer lists.
func (s *Proposals) Unlisted(layer wire.LayerID, ids []wire.TransactionID) (out []wire.TransactionID) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	listed := s.listed[layer]
	for _, id := range ids {
		if _, ok := listed[id]; !ok {
			out = append(out, id)
		}
	}
	return out
}

// Get returns the stored proposals of a layer in the order of ids, and the ids of missing
// ones.
func (s *Proposals) Get(layer wire.LayerID, ids []wire.ProposalID) (found []Accepted, missing []wire.ProposalID) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, id := range ids {
		if a, ok := s.bodies[layer][id]; ok {
			found = append(found, a)
		} else {
			missing = append(missing, id)
		}
	}
	return found, missing
}

// Of returns the ids of those proposals of a layer whose identities match.
func (s *Proposals) Of(layer wire.LayerID, match func(wire.NodeID) bool) (ids []wire.ProposalID) {
	for _, p := range s.layer(layer) {
		if match(p.Smesher) {
			ids = append(ids, p.ID)
		}
	}
	return ids
}

// Find returns a proposal of any stored layer by its id.
func (s *Proposals) Find(id wire.ProposalID) (*wire.Proposal, bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, layer := range s.bodies {
		if a, ok := layer[id]; ok {
			return a.Proposal, true
		}
	}
	return nil, false
}

// OnLayer evicts old proposals when a layer starts.
func (s *Proposals) OnLayer(layer wire.LayerID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.known.OnLayer(layer)
	for l := range s.bodies {
		if uint64(l)+uint64(s.keep) < uint64(layer) {
			delete(s.bodies, l)
			delete(s.listed, l)
		}
	}
}

func (s *Proposals) local(layer wire.LayerID) []protocol.LocalProposal {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.known.Local(layer)
}

func (s *Proposals) layer(layer wire.LayerID) []protocol.StoredProposal {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.known.Layer(layer)
}

// Layers are the layers that hare decides and that nothing else processes (spec 05 §6.1).
// It is safe for concurrent use; the zero value is empty.
type Layers struct {
	// Removed is called when hare is done with a layer; optional. It must not block.
	Removed func()

	mu     sync.Mutex
	layers protocol.Layers
}

// Add marks a layer as decided by hare.
func (l *Layers) Add(layer wire.LayerID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.layers.Add(layer)
}

// Remove removes a layer's mark.
func (l *Layers) Remove(layer wire.LayerID) {
	l.mu.Lock()
	l.layers.Remove(layer)
	l.mu.Unlock()
	if l.Removed != nil {
		l.Removed()
	}
}

// Contains reports whether hare decides the layer.
func (l *Layers) Contains(layer wire.LayerID) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.layers.Contains(layer)
}
