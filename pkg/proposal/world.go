package proposal

import (
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Params are the network parameters for validation.
type Params struct {
	LayersPerEpoch, LayerSize uint32
	Hdist, MaxExceptions      uint32
	// EffectiveGenesis is the last layer without ballots.
	EffectiveGenesis wire.LayerID
	GoldenATX        wire.ATXID
	MinWeights       []network.EpochWeight
	Verifier         signing.Signatures
	Strict           strict.Rules
}

// ATX has the values of an ATX in its target epoch, from the ATX cache.
type ATX struct {
	Node   wire.NodeID
	Weight uint64
	Nonce  uint64
}

// Reference has the values of an earlier ballot, from the tortoise.
type Reference struct {
	Smesher wire.NodeID
	Atx     wire.ATXID
	Epoch   wire.EpochID
	Beacon  wire.Beacon
	Slots   uint32
	// Inherited: the ballot has these values from its own reference ballot.
	Inherited bool
}

// World provides the state of the node for validation. Methods that return an error may
// fetch objects from peers. Their errors are RuleErrors if they count against the peer.
type World interface {
	// Layers returns the last processed layer and the current one.
	Layers() (processed, current wire.LayerID)
	// BallotKnown reports whether the tortoise has the ballot.
	BallotKnown(wire.BallotID) bool
	// Reference returns values of a ballot; false if the tortoise does not have it.
	Reference(wire.BallotID) (Reference, bool)
	// ATX returns an ATX in its target epoch; false if the cache does not have it.
	ATX(wire.EpochID, wire.ATXID) (ATX, bool)
	// Obtain returns an error unless base and reference ballots are known and the ATX
	// is in the cache (spec 06 §7.3 step 3). It may fetch them.
	Obtain(b *wire.Ballot) error
	// ActiveSetWeight returns the weight of the active set that a first ballot names (spec 06 §7.4).
	ActiveSetWeight(b *wire.Ballot) (uint64, error)
	// DecodeVotes decodes the ballot's opinion in the tortoise, and keeps the result
	// for StoreBallot (spec 06 §7.3 step 4).
	DecodeVotes(b *wire.Ballot) error
	// VerifyVRF verifies a slot's proof.
	VerifyVRF(node wire.NodeID, message []byte, proof *wire.VrfSignature) bool
	// StoreBallot stores the ballot and adds it to the tortoise (spec 06 §7.3 steps 7
	// and 8). It returns whether the ballot was already stored, and whether it proves
	// its smesher malicious.
	StoreBallot(b *Valid) (Stored, error)
}

// Stored is the result of storing a valid ballot.
type Stored struct {
	Known     bool
	Malicious bool
}

// Valid is a ballot that has passed all checks.
type Valid struct {
	ID     wire.BallotID
	Hash   wire.Hash32
	Ballot *wire.Ballot
	ATX    ATX
	// Beacon and Slots come from the ballot or from its reference ballot.
	Beacon wire.Beacon
	Slots  uint32
}
