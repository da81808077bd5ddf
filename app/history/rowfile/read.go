package rowfile

import (
	"encoding/binary"
	"time"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ReadPoetProof reads a row of the type history.PoetProof.
func ReadPoetProof(f *Fields) history.PoetProof {
	return history.PoetProof{
		Place: f.Place, Ref: wire.PoetProofRef(f.Bytes(32, "ref")),
		ServiceID: f.Bytes(AnyLength, "service_id"),
		RoundID:   string(f.OptionalBytes("round_id")), Blob: f.Bytes(AnyLength, "blob"),
	}
}

// ReadATX reads a row of the type history.ATX.
func ReadATX(f *Fields) history.ATX {
	a := ReadDerived(f)
	a.Blob = f.Bytes(AnyLength, "blob")
	return a
}

// ReadDerived reads all of an ATX but its blob.
func ReadDerived(f *Fields) history.ATX {
	a := history.ATX{
		Place: f.Place, ID: wire.ATXID(f.Bytes(32, "id")), PublishEpoch: wire.EpochID(f.U32("publish_epoch")),
		NodeID: wire.NodeID(f.Bytes(32, "node_id")), Received: time.Unix(0, int64(f.U64("received_ns"))),
		Units: f.U32("effective_num_units"), Weight: f.U64("weight"), BaseHeight: f.U64("base_tick_height"),
		Ticks: f.U64("tick_count"), Sequence: f.U64("sequence"), VRFNonce: f.U64("vrf_nonce"),
		Coinbase: wire.Address(f.Bytes(24, "coinbase")), Validity: int(f.U32("validity")),
		Commitment: OptionalID[wire.ATXID](f, "commitment_atx"), Marriage: OptionalID[wire.ATXID](f, "marriage_atx"),
		Version: int(f.U32("version")),
	}
	a.Version = max(1, a.Version) // databases write 0 for the first version
	return a
}

// ReadActiveSet reads a row of the type history.ActiveSet.
func ReadActiveSet(f *Fields) history.ActiveSet {
	return history.ActiveSet{
		Place: f.Place, ID: wire.Hash32(f.Bytes(32, "id")),
		Epoch: wire.EpochID(f.U32("epoch")), Blob: f.Bytes(AnyLength, "blob"),
	}
}

// ReadBeacon reads a row of the type history.Beacon.
func ReadBeacon(f *Fields) history.Beacon {
	return history.Beacon{Place: f.Place, Epoch: wire.EpochID(f.U32("epoch")),
		Beacon: wire.Beacon(f.Bytes(4, "beacon"))}
}

// ReadBallot reads a row of the type history.Ballot.
func ReadBallot(f *Fields) history.Ballot {
	return history.Ballot{
		Place: f.Place, ID: wire.BallotID(f.id20("id")), Layer: wire.LayerID(f.U32("layer")),
		ATX:    wire.ATXID(f.Bytes(32, "atx")),
		NodeID: wire.NodeID(f.Bytes(32, "node_id")), Blob: f.Bytes(AnyLength, "blob"),
	}
}

// ReadBlock reads a row of the type history.Block.
func ReadBlock(f *Fields) history.Block {
	b := history.Block{
		Place: f.Place, ID: wire.BlockID(f.id20("id")),
		Layer: wire.LayerID(f.U32("layer")), Blob: f.Bytes(AnyLength, "blob"),
	}
	if v, ok := f.Optional64("validity"); ok && int64(v) != 0 {
		b.Validity = new(int64(v) > 0)
	}
	return b
}

// ReadCertificate reads a row of the type history.Certificate.
func ReadCertificate(f *Fields) history.Certificate {
	return history.Certificate{
		Place: f.Place, Layer: wire.LayerID(f.U32("layer")), Block: wire.BlockID(f.id20("block")),
		Blob: f.OptionalBytes("blob"), Valid: f.U64("valid") != 0,
	}
}

// ReadTransaction reads a row of the type history.Transaction.
func ReadTransaction(f *Fields) history.Transaction {
	t := history.Transaction{
		Place: f.Place, ID: wire.TransactionID(f.Bytes(32, "id")), Header: f.OptionalBytes("header"),
		Result: f.OptionalBytes("result"), Raw: f.Bytes(AnyLength, "raw"),
		Principal: OptionalID[wire.Address](f, "principal"),
	}
	if f.has("received_ns") {
		t.Received = int64(f.U64("received_ns"))
	}
	if f.has("layer") {
		t.Layer = new(wire.LayerID(f.U32("layer")))
	}
	if b := f.OptionalBytes("block"); b != nil {
		t.Block = new(wire.BlockID(f.unpaddedID("block", b)))
	}
	switch n := f.OptionalBytes("nonce"); {
	case len(n) == 8:
		t.Nonce = new(binary.BigEndian.Uint64(n))
	case n != nil:
		f.Fail("nonce", "has %d bytes, expected 8", len(n))
	}
	if t.Result != nil && t.Layer == nil {
		f.Fail("layer", "is missing, but there is a result")
	}
	return t
}

// ReadLayer reads a row of the type history.Layer.
func ReadLayer(f *Fields) history.Layer {
	l := history.Layer{
		Place: f.Place, Layer: wire.LayerID(f.U32("layer")),
		Root: OptionalID[wire.Hash32](f, "state_hash"), Aggregated: OptionalID[wire.Hash32](f, "aggregated_hash"),
	}
	if c, ok := f.Optional64("weak_coin"); ok {
		l.WeakCoin = new(c != 0)
	}
	if p, ok := f.Optional64("processed"); ok {
		l.Processed = p != 0
	}
	if b := f.OptionalBytes("applied_block"); b != nil {
		l.Applied = new(wire.BlockID(f.unpaddedID("applied_block", b)))
	}
	return l
}

// ReadAccount reads a row of the type history.Account.
func ReadAccount(f *Fields) history.Account {
	return history.Account{
		Place: f.Place, Address: wire.Address(f.Bytes(24, "address")), Balance: f.U64("balance"),
		NextNonce: f.U64("next_nonce"), Layer: wire.LayerID(f.U32("layer_updated")),
		Template: OptionalID[wire.Address](f, "template"), State: f.OptionalBytes("state"),
	}
}

// ReadReward reads a row of the type history.Reward.
func ReadReward(f *Fields) history.Reward {
	r := history.Reward{
		Place: f.Place, Coinbase: wire.Address(f.Bytes(24, "coinbase")),
		Layer: wire.LayerID(f.U32("layer")), Total: f.U64("total_reward"), LayerReward: f.U64("layer_reward"),
	}
	if id := OptionalID[wire.NodeID](f, "node_id"); id != nil {
		r.NodeID = *id
	}
	return r
}

// ReadIdentity reads a row of the type history.Identity.
func ReadIdentity(f *Fields) history.Identity {
	i := history.Identity{
		Place: f.Place, NodeID: wire.NodeID(f.Bytes(32, "node_id", "pubkey", "id")),
		Proof: f.OptionalBytes("proof", "blob"), Received: time.Unix(0, 0),
	}
	if f.has("received_ns") {
		i.Received = time.Unix(0, int64(f.U64("received_ns")))
	}
	return i
}

// ReadMarriage reads a row of the type history.Marriage.
func ReadMarriage(f *Fields) history.Marriage {
	m := history.Marriage{
		Place: f.Place, NodeID: wire.NodeID(f.Bytes(32, "node_id", "pubkey")),
		ATX: wire.ATXID(f.Bytes(32, "marriage_atx", "atx")),
	}
	if f.has("marriage_sig") {
		m.ID = atx.MarriageID(f.U64("id"))
		m.Index = int(f.U32("marriage_idx"))
		m.Target = wire.NodeID(f.Bytes(32, "marriage_target"))
		m.Signature = wire.EdSignature(f.Bytes(64, "marriage_sig"))
	}
	return m
}
