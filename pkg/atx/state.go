package atx

import "github.com/smeshery/smeshery/pkg/wire"

// Row has the stored values of an ATX besides its blob (spec 04 §13).
type Row struct {
	ID             wire.ATXID
	PublishEpoch   wire.EpochID
	NodeID         wire.NodeID
	EffectiveUnits uint32
	// Commitment is set in initial ATXs only.
	Commitment  *wire.ATXID
	VRFNonce    uint64
	Coinbase    wire.Address
	BaseHeight  uint64
	Ticks       uint64
	Weight      uint64
	Sequence    uint64
	MarriageATX *wire.ATXID
	// Received is in nanoseconds of Unix time; 0 for an ATX that came from a
	// checkpoint and has no blob. The store sets it.
	Received int64
	Validity Validity
}

// Height returns the tick height: the sum of BaseHeight and Ticks, which wraps, as in
// the whole network.
func (r *Row) Height() uint64 { return r.BaseHeight + r.Ticks }

// TargetEpoch returns the epoch in which the ATX gives eligibility.
func (r *Row) TargetEpoch() wire.EpochID { return r.PublishEpoch + 1 }

// Validity describes whether the PoST proofs of an ATX and its ancestors are valid. It
// is a local opinion (spec 04 §11).
type Validity uint8

// Validities, as stored.
const (
	ValidityUnknown Validity = iota
	ValidityValid
	ValidityInvalid
)

// Post is one identity's part of an ATX (spec 04 §13, table posts).
type Post struct {
	NodeID wire.NodeID
	// Previous is zero if there is none.
	Previous  wire.ATXID
	PrevIndex uint32
	// Units is the declared number of units.
	Units uint32
}

// PoetProof has the values of a stored PoET proof that validation needs.
type PoetProof struct {
	Leaves    uint64
	Statement wire.Hash32
}

// MarriageID identifies a set of married identities. IDs are ascending; joined sets get
// the smallest.
type MarriageID uint64

// Marriage is an identity's row in the table of marriages (spec 04 §14.2).
type Marriage struct {
	ID        MarriageID
	ATX       wire.ATXID
	NodeID    wire.NodeID
	Index     int         // of the certificate in the ATX
	Target    wire.NodeID // signer of the ATX
	Signature wire.EdSignature
}

// Reader provides stored ATXs for validation. The bool is false if the object is not
// stored. A service may load the rows of a whole batch in advance.
type Reader interface {
	ATX(wire.ATXID) (Row, bool, error)
	// Units returns the units that an identity declared in an ATX.
	Units(wire.ATXID, wire.NodeID) (uint32, bool, error)
	// Commitment returns the commitment of the identity's newest ATX that has one.
	Commitment(wire.NodeID) (wire.ATXID, bool, error)
	Poet(wire.PoetProofRef) (PoetProof, bool, error)
	// Malicious checks only the table of version 1 proofs.
	Malicious(wire.NodeID) (bool, error)
}

// MarriageReader reads the table of marriages. The bool is false if there is no row.
type MarriageReader interface {
	Marriage(wire.NodeID) (Marriage, bool, error)
	// MarriageSet returns the identities of a set in the order of insertion.
	MarriageSet(MarriageID) ([]wire.NodeID, error)
	// LastMarriageID returns the greatest ID in use, or 0.
	LastMarriageID() (MarriageID, error)
	// MaliciousMarried checks only the table of version 2 proofs.
	MaliciousMarried(wire.NodeID) (bool, error)
}

// Evidence finds ATXs that conflict with a new one. It is read before the new one is
// stored, in the same transaction.
type Evidence interface {
	// SignedIn finds an ATX that the identity signed for a publish epoch.
	SignedIn(wire.NodeID, wire.EpochID) (wire.ATXID, bool, error)
	// PostIn finds an ATX with a post of the identity in a publish epoch.
	PostIn(wire.NodeID, wire.EpochID) (wire.ATXID, bool, error)
	// LastPost finds the newest ATX with a post of the identity that was published
	// before an epoch.
	LastPost(wire.NodeID, wire.EpochID) (wire.ATXID, bool, error)
	// PostOn finds an ATX with a post of the identity on the given previous ATX. Zero
	// means none, or unknown after a checkpoint.
	PostOn(wire.NodeID, wire.ATXID) (wire.ATXID, bool, error)
	// MergedIn finds an ATX with a marriage ATX and a publish epoch.
	MergedIn(marriage wire.ATXID, publish wire.EpochID) (wire.ATXID, bool, error)
	// Blob returns the stored bytes of an ATX; false for a pruned one, or one from a checkpoint.
	Blob(wire.ATXID) ([]byte, bool, error)
	// Local reports whether the identity belongs to this node.
	Local(wire.NodeID) bool
}

// State provides all stored data for Process.
type State interface {
	Reader
	MarriageReader
	Evidence
}
