package eligibility

import (
	"errors"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/pkg/fixed"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// cachedEpochs is the number of cached active sets.
	cachedEpochs = 5
	// tableWords limits the size of all tables together, at 16 bytes a word.
	tableWords = 1 << 20
)

// Prover checks a VRF proof; vrf.Verify is one.
type Prover func(wire.NodeID, []byte, wire.VrfSignature) bool

// Oracle computes and validates committee seats.
type Oracle struct {
	params  Params
	history History
	verify  Prover
	tables  *Tables
	cache   []*ActiveSet // least recently used first
	synced  bool
}

// NewOracle returns an oracle that reads from h and verifies proofs with verify.
func NewOracle(p Params, h History, verify Prover) *Oracle {
	return &Oracle{params: p, history: h, verify: verify, tables: NewTables(tableWords)}
}

// Seat identifies an identity in a committee, with its VRF proof.
type Seat struct {
	Layer wire.LayerID
	Round uint32 // absolute
	// Committee is the number of seats of the whole committee.
	Committee int
	Node      wire.NodeID
	Proof     wire.VrfSignature
}

// Message returns the VRF input for a layer and absolute round (spec 05 §2.1).
func Message(beacon wire.Beacon, round uint32, layer wire.LayerID) []byte {
	return (&vrf.HareMessage{Beacon: beacon, Round: round, Layer: layer}).Bytes()
}

// Fraction returns the random number in [0,1) of a proof (spec 05 §2.4).
func Fraction(proof wire.VrfSignature) fixed.Num { return fixed.Fraction([8]byte(proof[:])) }

// Count returns the number of seats that the proof wins (spec 05 §2.5): 0, without an
// error, for an invalid proof or a weight that is too large. The errors are this
// package's and fixed.ErrOverflow.
func (o *Oracle) Count(s Seat) (uint16, error) {
	l, ok, err := o.prepare(s)
	if errors.Is(err, ErrWeightTooLarge) {
		return 0, nil
	}
	if err != nil || !ok {
		return 0, err
	}
	return o.tables.Count(l, Fraction(s.Proof))
}

// Loses reports whether Count is known to give no seat, by the first bytes of the proof alone. It
// verifies nothing. It is false as long as the committee is not known.
func (o *Oracle) Loses(s Seat) bool {
	set, err := o.at(s.Layer)
	if err != nil || s.Committee < 1 {
		return false
	}
	member, err := set.Member(o.history, s.Node)
	if err != nil {
		return errors.Is(err, ErrNotActive)
	}
	l, err := NewLottery(s.Committee, member.Weight, set.Total)
	if err != nil {
		return false
	}
	count, err := o.tables.Count(l, Fraction(s.Proof))
	return err == nil && count == 0
}

// Validate reports whether the proof wins exactly the claimed number of seats, or under the strict rules a number that
// is within their tolerance. The errors are those of Count.
func (o *Oracle) Validate(s Seat, claimed uint16) (bool, error) {
	l, ok, err := o.prepare(s)
	if err != nil || !ok {
		return false, err
	}
	exact, err := o.tables.Valid(l, Fraction(s.Proof), claimed)
	if exact || err != nil || !o.params.Strict.InLayer(s.Layer) {
		return exact, err
	}
	return o.isTolerated(s, claimed)
}

// prepare implements spec 05 §2.4. ok is false if the proof is invalid.
func (o *Oracle) prepare(s Seat) (Lottery, bool, error) {
	if s.Committee < 1 {
		return Lottery{}, false, ErrZeroCommittee
	}
	set, err := o.at(s.Layer)
	if err != nil {
		return Lottery{}, false, err
	}
	member, err := set.Member(o.history, s.Node)
	if err != nil {
		return Lottery{}, false, err
	}
	epoch := s.Layer.Epoch(o.params.LayersPerEpoch)
	beacon, err := o.history.Beacon(epoch)
	if errors.Is(err, ErrNotFound) {
		return Lottery{}, false, fmt.Errorf("%w: %d", ErrNoBeacon, epoch)
	}
	if err != nil {
		return Lottery{}, false, wrap("beacon", err)
	}
	if !o.verify(s.Node, Message(beacon, s.Round, s.Layer), s.Proof) {
		return Lottery{}, false, nil
	}
	if o.params.Strict.InLayer(s.Layer) && !vrf.IsCanonical(s.Proof) {
		return Lottery{}, false, nil
	}
	l, err := NewLottery(s.Committee, member.Weight, set.Total)
	return l, err == nil, err
}

// IsActive reports whether the identity is in the active set that applies in the layer. The errors
// are ErrEvicted and the errors of BuildActiveSet.
func (o *Oracle) IsActive(node wire.NodeID, layer wire.LayerID) (bool, error) {
	set, err := o.at(layer)
	if err != nil {
		return false, err
	}
	if _, err = set.Member(o.history, node); errors.Is(err, ErrNotActive) {
		return false, nil
	}
	return err == nil, err
}

// SetSynced sets whether the node is synced. Becoming synced clears the cache, because
// active sets may have been computed from an incomplete history.
func (o *Oracle) SetSynced(synced bool) {
	if synced && !o.synced {
		o.cache = nil
	}
	o.synced = synced
}

// Has reports whether an epoch's active set is cached.
func (o *Oracle) Has(epoch wire.EpochID) bool { return o.position(epoch) >= 0 }

func (o *Oracle) position(epoch wire.EpochID) int {
	return slices.IndexFunc(o.cache, func(s *ActiveSet) bool { return s.Epoch == epoch })
}

// Store caches a result of Params.ActiveSet, unless its epoch has one. So a caller can compute a
// set while another goroutine uses the oracle.
func (o *Oracle) Store(set *ActiveSet) {
	if o.Has(set.Epoch) {
		return
	}
	if len(o.cache) == cachedEpochs {
		o.cache = slices.Delete(o.cache, 0, 1)
	}
	o.cache = append(o.cache, set)
}

// at returns a layer's active set from the cache, or computes it. Callers must not change it.
func (o *Oracle) at(layer wire.LayerID) (*ActiveSet, error) {
	epoch, err := o.params.TargetEpoch(layer)
	if err != nil {
		return nil, err
	}
	if i := o.position(epoch); i >= 0 {
		hit := o.cache[i]
		o.cache = append(slices.Delete(o.cache, i, i+1), hit)
		return hit, nil
	}
	set, err := o.params.ActiveSet(o.history, epoch)
	if err != nil {
		return nil, fmt.Errorf("active set of epoch %d: %w", epoch, err)
	}
	o.Store(set)
	return set, nil
}
