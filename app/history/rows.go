package history

import (
	"errors"
	"time"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// PoetProof is a PoET's proof for a round.
type PoetProof struct {
	Place Place
	Ref   wire.PoetProofRef
	// ServiceID and RoundID are from the proof.
	ServiceID []byte
	RoundID   string
	Blob      []byte
}

// ATX is an ATX with the values that the node derived from it.
type ATX struct {
	Place        Place
	ID           wire.ATXID
	PublishEpoch wire.EpochID
	NodeID       wire.NodeID
	Received     time.Time
	Units        uint32
	Weight       uint64
	BaseHeight   uint64
	Ticks        uint64
	Sequence     uint64
	VRFNonce     uint64
	Coinbase     wire.Address
	// Commitment is in initial ATXs only.
	Commitment *wire.ATXID
	// Validity: 0 if a subset of the PoST indices was verified, 1 if all were, 2 if invalid.
	Validity int
	Marriage *wire.ATXID
	Version  int
	// Blob is nil in a snapshot for an ATX of a checkpoint.
	Blob []byte
	// Posts may be nil if they follow from Blob: unless the ATX is merged.
	Posts []atx.Post
}

// Row returns the derived values.
func (a *ATX) Row() atx.Row {
	return atx.Row{
		ID: a.ID, PublishEpoch: a.PublishEpoch, NodeID: a.NodeID, EffectiveUnits: a.Units, Commitment: a.Commitment,
		VRFNonce: a.VRFNonce, Coinbase: a.Coinbase, BaseHeight: a.BaseHeight, Ticks: a.Ticks, Weight: a.Weight,
		Sequence: a.Sequence, MarriageATX: a.Marriage, Received: a.Received.UnixNano(),
		Validity: atx.Validity(a.Validity),
	}
}

// BlobHasPosts reports whether the posts of the ATX follow from its blob. The blob of a merged ATX names no identities.
func (a *ATX) BlobHasPosts() bool { return len(a.Blob) > 0 && a.Marriage == nil }

// Decode decodes Blob, and returns the posts of the ATX. The message is nil without a blob.
func (a *ATX) Decode() (*atx.Message, []atx.Post, error) {
	if a.Blob == nil {
		return nil, a.Posts, nil
	}
	m, err := atx.Decode(a.Blob, atx.Versions{{Version: uint8(a.Version)}})
	switch {
	case err != nil || a.Posts != nil:
		return m, a.Posts, err
	case m.V1 != nil:
		return m, []atx.Post{{NodeID: a.NodeID, Previous: m.V1.PrevATXID, Units: m.V1.NumUnits}}, nil
	}
	isMerged := m.V2.MarriageATX != nil || len(m.V2.NiPosts) != 1 || len(m.V2.NiPosts[0].Posts) != 1
	if isMerged {
		return m, nil, errors.New("the posts of a merged ATX are missing")
	}
	declared := &m.V2.NiPosts[0].Posts[0]
	post := atx.Post{NodeID: a.NodeID, PrevIndex: declared.PrevATXIndex, Units: declared.NumUnits}
	if uint64(post.PrevIndex) < uint64(len(m.V2.PreviousATXs)) {
		post.Previous = m.V2.PreviousATXs[post.PrevIndex]
	}
	return m, []atx.Post{post}, nil
}

// ActiveSet is a list of ATXs, by its hash.
type ActiveSet struct {
	Place Place
	ID    wire.Hash32
	Epoch wire.EpochID
	Blob  []byte
}

// Beacon is an epoch's beacon.
type Beacon struct {
	Place  Place
	Epoch  wire.EpochID
	Beacon wire.Beacon
}

// Ballot is a stored ballot.
type Ballot struct {
	Place  Place
	ID     wire.BallotID
	Layer  wire.LayerID
	ATX    wire.ATXID
	NodeID wire.NodeID
	Blob   []byte
}

// Block is a stored block.
type Block struct {
	Place Place
	ID    wire.BlockID
	Layer wire.LayerID
	// Validity is nil until the tortoise has decided.
	Validity *bool
	Blob     []byte
}

// Certificate is hare's output in a layer, and the certificate for it.
type Certificate struct {
	Place Place
	Layer wire.LayerID
	// Block is zero for an empty output.
	Block wire.BlockID
	// Blob is nil for an output without a certificate.
	Blob  []byte
	Valid bool
}

// Transaction is a raw transaction with its result.
type Transaction struct {
	Place Place
	ID    wire.TransactionID
	// Layer and Block are those in which it was applied; nil if it never was.
	Layer *wire.LayerID
	Block *wire.BlockID
	// Header is nil until it was verified, Result until it was applied.
	Header, Result []byte
	Principal      *wire.Address
	Nonce          *uint64
	Raw            []byte
	// Received is in nanoseconds since 1970; 0 if it is unknown.
	Received int64
}

// Layer is a node's result for a layer.
type Layer struct {
	Place     Place
	Layer     wire.LayerID
	WeakCoin  *bool
	Processed bool
	// Applied is nil until the layer is applied, and zero for an empty layer.
	Applied *wire.BlockID
	// Root and Aggregated are nil until they are computed.
	Root, Aggregated *wire.Hash32
}

// Account is a version of an account.
type Account struct {
	Place     Place
	Address   wire.Address
	Balance   uint64
	NextNonce uint64
	Layer     wire.LayerID
	Template  *wire.Address
	State     []byte
}

// Reward is an identity's reward for a layer. NodeID is zero if the node has not recorded it.
type Reward struct {
	Place              Place
	NodeID             wire.NodeID
	Coinbase           wire.Address
	Layer              wire.LayerID
	Total, LayerReward uint64
}

// Identity is a malicious identity.
type Identity struct {
	Place  Place
	NodeID wire.NodeID
	// Received is the Unix epoch if it is unknown.
	Received time.Time
	// Proof is nil if the identity was marked without a proof.
	Proof []byte
}

// Marriage is a married identity.
type Marriage struct {
	Place  Place
	NodeID wire.NodeID
	// ATX is the marriage ATX.
	ATX wire.ATXID
	// ID is the number of the set of married identities. It and the following values are zero in recordings.
	ID        atx.MarriageID
	Index     int
	Target    wire.NodeID
	Signature wire.EdSignature
	// Malicious: the set was found to be malicious. Only snapshots report it.
	Malicious bool
}
