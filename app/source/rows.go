package source

import (
	"encoding/binary"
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

// blobHasPosts reports whether the posts of the ATX follow from its blob. That of a merged ATX names no identities.
func (a *ATX) blobHasPosts() bool { return len(a.Blob) > 0 && a.Marriage == nil }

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
	case m.V2.MarriageATX != nil || len(m.V2.NiPosts) != 1 || len(m.V2.NiPosts[0].Posts) != 1:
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
	// ID is that of the set of married identities. It and the following values are zero in recordings.
	ID        atx.MarriageID
	Index     int
	Target    wire.NodeID
	Signature wire.EdSignature
	// Malicious: the set was found to be malicious. Only snapshots report it.
	Malicious bool
}

func readPoetProof(f *fields) PoetProof {
	return PoetProof{
		Place: f.place, Ref: wire.PoetProofRef(f.bytes(32, "ref")),
		ServiceID: f.bytes(anyLength, "service_id"),
		RoundID:   string(f.optionalBytes("round_id")), Blob: f.bytes(anyLength, "blob"),
	}
}

func readATX(f *fields) ATX {
	a := readDerived(f)
	a.Blob = f.bytes(anyLength, "blob")
	return a
}

// readDerived reads all of an ATX but its blob.
func readDerived(f *fields) ATX {
	a := ATX{
		Place: f.place, ID: wire.ATXID(f.bytes(32, "id")), PublishEpoch: wire.EpochID(f.u32("publish_epoch")),
		NodeID: wire.NodeID(f.bytes(32, "node_id")), Received: time.Unix(0, int64(f.u64("received_ns"))),
		Units: f.u32("effective_num_units"), Weight: f.u64("weight"), BaseHeight: f.u64("base_tick_height"),
		Ticks: f.u64("tick_count"), Sequence: f.u64("sequence"), VRFNonce: f.u64("vrf_nonce"),
		Coinbase: wire.Address(f.bytes(24, "coinbase")), Validity: int(f.u32("validity")),
		Commitment: optionalID[wire.ATXID](f, "commitment_atx"), Marriage: optionalID[wire.ATXID](f, "marriage_atx"),
		Version: int(f.u32("version")),
	}
	a.Version = max(1, a.Version) // databases write 0 for the first version
	return a
}

func readActiveSet(f *fields) ActiveSet {
	return ActiveSet{
		Place: f.place, ID: wire.Hash32(f.bytes(32, "id")),
		Epoch: wire.EpochID(f.u32("epoch")), Blob: f.bytes(anyLength, "blob"),
	}
}

func readBeacon(f *fields) Beacon {
	return Beacon{Place: f.place, Epoch: wire.EpochID(f.u32("epoch")), Beacon: wire.Beacon(f.bytes(4, "beacon"))}
}

func readBallot(f *fields) Ballot {
	return Ballot{
		Place: f.place, ID: wire.BallotID(f.id20("id")), Layer: wire.LayerID(f.u32("layer")),
		ATX:    wire.ATXID(f.bytes(32, "atx")),
		NodeID: wire.NodeID(f.bytes(32, "node_id")), Blob: f.bytes(anyLength, "blob"),
	}
}

func readBlock(f *fields) Block {
	b := Block{
		Place: f.place, ID: wire.BlockID(f.id20("id")),
		Layer: wire.LayerID(f.u32("layer")), Blob: f.bytes(anyLength, "blob"),
	}
	if v, ok := f.optional64("validity"); ok && int64(v) != 0 {
		b.Validity = new(int64(v) > 0)
	}
	return b
}

func readCertificate(f *fields) Certificate {
	return Certificate{
		Place: f.place, Layer: wire.LayerID(f.u32("layer")), Block: wire.BlockID(f.id20("block")),
		Blob: f.optionalBytes("blob"), Valid: f.u64("valid") != 0,
	}
}

func readTransaction(f *fields) Transaction {
	t := Transaction{
		Place: f.place, ID: wire.TransactionID(f.bytes(32, "id")), Header: f.optionalBytes("header"),
		Result: f.optionalBytes("result"), Raw: f.bytes(anyLength, "raw"),
		Principal: optionalID[wire.Address](f, "principal"),
	}
	if f.has("received_ns") {
		t.Received = int64(f.u64("received_ns"))
	}
	if f.has("layer") {
		t.Layer = new(wire.LayerID(f.u32("layer")))
	}
	if b := f.optionalBytes("block"); b != nil {
		t.Block = new(wire.BlockID(f.cut20("block", b)))
	}
	switch n := f.optionalBytes("nonce"); {
	case len(n) == 8:
		t.Nonce = new(binary.BigEndian.Uint64(n))
	case n != nil:
		f.fail("nonce", "has %d bytes, expected 8", len(n))
	}
	if t.Result != nil && t.Layer == nil {
		f.fail("layer", "is missing, but there is a result")
	}
	return t
}

func readLayer(f *fields) Layer {
	l := Layer{
		Place: f.place, Layer: wire.LayerID(f.u32("layer")),
		Root: optionalID[wire.Hash32](f, "state_hash"), Aggregated: optionalID[wire.Hash32](f, "aggregated_hash"),
	}
	if c, ok := f.optional64("weak_coin"); ok {
		l.WeakCoin = new(c != 0)
	}
	if p, ok := f.optional64("processed"); ok {
		l.Processed = p != 0
	}
	if b := f.optionalBytes("applied_block"); b != nil {
		l.Applied = new(wire.BlockID(f.cut20("applied_block", b)))
	}
	return l
}

func readAccount(f *fields) Account {
	return Account{
		Place: f.place, Address: wire.Address(f.bytes(24, "address")), Balance: f.u64("balance"),
		NextNonce: f.u64("next_nonce"), Layer: wire.LayerID(f.u32("layer_updated")),
		Template: optionalID[wire.Address](f, "template"), State: f.optionalBytes("state"),
	}
}

func readReward(f *fields) Reward {
	r := Reward{
		Place: f.place, Coinbase: wire.Address(f.bytes(24, "coinbase")),
		Layer: wire.LayerID(f.u32("layer")), Total: f.u64("total_reward"), LayerReward: f.u64("layer_reward"),
	}
	if id := optionalID[wire.NodeID](f, "node_id"); id != nil {
		r.NodeID = *id
	}
	return r
}

func readIdentity(f *fields) Identity {
	i := Identity{
		Place: f.place, NodeID: wire.NodeID(f.bytes(32, "node_id", "pubkey", "id")),
		Proof: f.optionalBytes("proof", "blob"), Received: time.Unix(0, 0),
	}
	if f.has("received_ns") {
		i.Received = time.Unix(0, int64(f.u64("received_ns")))
	}
	return i
}

func readMarriage(f *fields) Marriage {
	m := Marriage{
		Place: f.place, NodeID: wire.NodeID(f.bytes(32, "node_id", "pubkey")),
		ATX: wire.ATXID(f.bytes(32, "marriage_atx", "atx")),
	}
	if f.has("marriage_sig") {
		m.ID, m.Index = atx.MarriageID(f.u64("id")), int(f.u32("marriage_idx"))
		m.Target = wire.NodeID(f.bytes(32, "marriage_target"))
		m.Signature = wire.EdSignature(f.bytes(64, "marriage_sig"))
	}
	return m
}
