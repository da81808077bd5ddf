package engine

import (
	"sync"

	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Oracle is the process's eligibility oracle, for hare and for certificates. It is safe
// for concurrent use. Call it without the engine's lock, which it takes.
type Oracle struct {
	mu     sync.Mutex
	oracle *eligibility.Oracle
}

// Oracle returns the engine's oracle.
func (e *Engine) Oracle() *Oracle { return e.oracle }

func (e *Engine) newOracle() *Oracle {
	known := newProofCache(e.verifyVRF)
	return &Oracle{oracle: eligibility.NewOracle(eligibility.Params{
		LayersPerEpoch: e.params.LayersPerEpoch,
		Confidence:     e.params.EligibilityConfidence, EffectiveGenesis: e.genesis,
	}, history{e}, known.verify)}
}

// Count returns how many seats a proof wins (spec 05 §2.5).
func (o *Oracle) Count(s eligibility.Seat) (uint16, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.oracle.Count(s)
}

// Validate reports whether a proof wins the claimed number of seats.
func (o *Oracle) Validate(s eligibility.Seat, claimed uint16) (bool, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.oracle.Validate(s, claimed)
}

// Known returns why the committees of a layer are not known; nil if they are.
func (o *Oracle) Known(layer wire.LayerID) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	_, err := o.oracle.IsActive(wire.NodeID{}, layer)
	return err
}

// SetSynced sets whether the node is synced (spec 05 §2.3).
func (o *Oracle) SetSynced(synced bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.oracle.SetSynced(synced)
}

// ActiveSet returns the epoch's active set.
func (o *Oracle) ActiveSet(epoch wire.EpochID) (*eligibility.ActiveSet, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.oracle.ActiveSet(epoch)
}

// proofCache has the proofs that were verified. Local ones are verified twice: when their
// seats are counted, and when the signed message is validated.
type proofCache struct {
	verifier eligibility.Prover
	// young and old are two generations; old is evicted when young is full.
	young, old map[wire.Hash32]struct{}
}

// maxProofs limits a generation of cached proofs.
const maxProofs = 1 << 13

func newProofCache(verifier eligibility.Prover) *proofCache {
	return &proofCache{verifier: verifier, young: make(map[wire.Hash32]struct{})}
}

func (m *proofCache) verify(node wire.NodeID, message []byte, proof wire.VrfSignature) bool {
	key := wire.Sum(node[:], proof[:], message)
	if _, ok := m.young[key]; ok {
		return true
	}
	if _, ok := m.old[key]; ok {
		return true
	}
	if !m.verifier(node, message, proof) {
		return false
	}
	if len(m.young) == maxProofs {
		m.old, m.young = m.young, make(map[wire.Hash32]struct{}, maxProofs)
	}
	m.young[key] = struct{}{}
	return true
}
