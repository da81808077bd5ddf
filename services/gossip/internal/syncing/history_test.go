package syncing

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// object is a made-up object. Its bytes are its hash.
type object struct {
	kind  wire.Hint
	place uint32 // the epoch of an ATX, the layer of a ballot or block
	needs []wire.Hash32
}

// history has all objects of a network. It does not change.
type history struct {
	params       network.Params
	objects      map[wire.Hash32]object
	order        []wire.Hash32
	certificates map[wire.LayerID]*wire.Certificate
}

func hashOf(kind wire.Hint, place uint32, n int) wire.Hash32 {
	hash := wire.Hash32(sha256.Sum256(fmt.Append(nil, kind, " ", place, " ", n)))
	if kind == wire.HintBallot || kind == wire.HintBlock {
		clear(hash[20:])
	}
	return hash
}

func (h *history) add(kind wire.Hint, place uint32, n int, needs ...wire.Hash32) wire.Hash32 {
	hash := hashOf(kind, place, n)
	h.objects[hash], h.order = object{kind, place, needs}, append(h.order, hash)
	return hash
}

// newHistory makes the objects of a network up to a layer: ATXs that build on the ATXs of the epoch before and on a
// PoET proof, ballots that build on one of the layer before or on an active set, and a certified block for each layer.
func newHistory(params network.Params, last wire.LayerID, atxs, ballots int) *history {
	h := &history{
		params: params, objects: make(map[wire.Hash32]object), certificates: make(map[wire.LayerID]*wire.Certificate),
	}
	h.add(wire.HintMalfeasance, 0, 0)
	for epoch := uint32(1); epoch <= uint32(params.Epoch(last)); epoch++ {
		poet := h.add(wire.HintPoet, epoch, 0)
		for n := range atxs {
			needs := []wire.Hash32{poet, hashOf(wire.HintATX, epoch-1, n)}
			h.add(wire.HintATX, epoch, n, needs[:min(epoch, 2)]...)
		}
	}
	for layer := params.EffectiveGenesis() + 1; layer <= last; layer++ {
		epoch, base := params.Epoch(layer), hashOf(wire.HintBallot, uint32(layer-1), 0)
		if layer == params.FirstLayer(epoch) {
			base = h.add(wire.HintActiveSet, uint32(epoch), 0)
		}
		for n := range ballots {
			h.add(wire.HintBallot, uint32(layer), n, base, hashOf(wire.HintATX, uint32(epoch-1), n))
		}
		block := h.add(wire.HintBlock, uint32(layer), 0)
		h.certificates[layer] = h.certify(layer, wire.BlockID(block[:]))
	}
	return h
}

func (h *history) certify(layer wire.LayerID, block wire.BlockID) *wire.Certificate {
	key, genesis := signing.NewKey([32]byte{1}), h.params.Genesis.ID()
	m := wire.CertifyMessage{CertifyContent: wire.CertifyContent{LayerID: layer, BlockID: block}}
	m.SmesherID = key.NodeID()
	m.Signature, _ = key.Sign(genesis[:], signing.SignCertify{Content: m.CertifyContent})
	return &wire.Certificate{BlockID: block, Signatures: []wire.CertifyMessage{m}}
}

// holdings are the objects that a node has of a history. They implement fetch.Store.
type holdings struct {
	*history
	mu        sync.Mutex
	has       map[wire.Hash32]bool
	lists     map[listKey][]wire.Hash32
	certified map[wire.LayerID]bool
	// fork is the layer from which on the node has other hashes; 0 if there is none.
	fork wire.LayerID
}

type listKey struct {
	kind  wire.Hint
	place uint32
}

// holdings returns those with the objects that keep selects.
func (h *history) holdings(keep func(wire.Hash32, object) bool) *holdings {
	s := &holdings{
		history: h, has: make(map[wire.Hash32]bool), lists: make(map[listKey][]wire.Hash32),
		certified: make(map[wire.LayerID]bool),
	}
	for _, hash := range h.order {
		if o := h.objects[hash]; keep(hash, o) {
			s.put(hash)
			s.certified[wire.LayerID(o.place)] = s.certified[wire.LayerID(o.place)] || o.kind == wire.HintBlock
		}
	}
	return s
}

func everything(wire.Hash32, object) bool { return true }
func nothing(wire.Hash32, object) bool    { return false }

// before selects what a node has that stopped in a layer.
func (h *history) before(layer wire.LayerID) func(wire.Hash32, object) bool {
	return func(_ wire.Hash32, o object) bool {
		if o.kind == wire.HintBallot || o.kind == wire.HintBlock {
			return o.place < uint32(layer)
		}
		return o.place <= uint32(h.params.Epoch(layer))
	}
}

func (s *holdings) put(hash wire.Hash32) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if o := s.objects[hash]; !s.has[hash] {
		s.has[hash] = true
		s.lists[listKey{o.kind, o.place}] = append(s.lists[listKey{o.kind, o.place}], hash)
	}
}

// putAll adds the objects that keep selects.
func (s *holdings) putAll(keep func(wire.Hash32, object) bool) {
	for _, hash := range s.order {
		if keep(hash, s.objects[hash]) {
			s.put(hash)
		}
	}
}

func (s *holdings) holds(hash wire.Hash32) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.has[hash]
}

// validate stores an object if it has what that needs.
func (s *holdings) validate(hash wire.Hash32, body []byte) validation.Result {
	o, ok := s.objects[hash]
	if !ok || string(body) != string(hash[:]) {
		return validation.Result{Action: validation.Reject, Rule: "wrong_hash"}
	}
	r := validation.Result{Action: validation.Ignore}
	for _, need := range o.needs {
		if !s.holds(need) {
			r.Missing = append(r.Missing, validation.Missing{Hint: s.objects[need].kind, Hash: need})
		}
	}
	if len(r.Missing) == 0 {
		s.put(hash)
		r.Action = validation.Accept
	}
	return r
}

func (s *holdings) list(kind wire.Hint, place uint32) []wire.Hash32 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.lists[listKey{kind, place}])
}

func (s *holdings) EpochATXs(publish wire.EpochID) (fetch.IDs, error) {
	return fetch.IDsOf(s.list(wire.HintATX, uint32(publish))), nil
}

func (s *holdings) MaliciousIDs() (fetch.IDs, error) {
	return fetch.IDsOf(s.list(wire.HintMalfeasance, 0)), nil
}

func (s *holdings) Ballots(layer wire.LayerID) (ids []wire.BallotID, _ error) {
	for _, hash := range s.list(wire.HintBallot, uint32(layer)) {
		ids = append(ids, wire.BallotID(hash[:]))
	}
	return ids, nil
}

func (s *holdings) AggregatedHashes(layers []wire.LayerID) (map[wire.LayerID]wire.Hash32, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	hashes := make(map[wire.LayerID]wire.Hash32)
	for _, layer := range layers {
		hashes[layer] = hashOf("mesh", uint32(layer), 0)
		if s.fork > 0 && layer >= s.fork {
			hashes[layer] = hashOf("mesh", uint32(layer), 1)
		}
	}
	return hashes, nil
}

func (s *holdings) Certificates(layer wire.LayerID) ([]fetch.CertificateRow, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.certified[layer] {
		return nil, nil
	}
	return []fetch.CertificateRow{{Block: s.certificates[layer].BlockID, Certified: true, Valid: true}}, nil
}

func (s *holdings) Certificate(layer wire.LayerID, _ wire.BlockID) ([]byte, error) {
	return codec.Encode(s.certificates[layer])
}

func (s *holdings) Parts(kind wire.Hint, keys []wire.Hash32, offset, length int) (map[wire.Hash32]fetch.Part, error) {
	parts := make(map[wire.Hash32]fetch.Part)
	for _, key := range keys {
		if s.holds(key) && s.objects[key].kind == kind {
			parts[key] = fetch.Part{Size: len(key), Data: key[min(offset, len(key)):min(offset+length, len(key))]}
		}
	}
	return parts, nil
}
