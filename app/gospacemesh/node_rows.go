package gospacemesh

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/rowfile"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Wedding is an identity's marriage. Target is the publisher whose marriage ATX it signed for;
// nil if the database does not have it.
type Wedding struct {
	ATX    wire.ATXID
	Target *wire.NodeID
}

// Progress returns an identity's rows of local.sql. Its NIPoST lacks the coinbase, which go-spacemesh does not store.
func (n *Node) Progress(ctx context.Context, id wire.NodeID) (_ *records.Progress, err error) {
	progress := new(records.Progress)
	if progress.InitialPost, err = one(ctx, n.local, initialPosts, "id", id[:], readInitialPost); err != nil {
		return nil, err
	}
	if progress.Certificates, err = where(ctx, n.local, certified, "id", id[:], readPoetCertificate); err != nil {
		return nil, err
	}
	if progress.Challenge, err = one(ctx, n.local, challenges, "id", id[:], readChallenge); err != nil {
		return nil, err
	}
	if progress.Challenge == nil {
		return progress, nil // no ATX is under way
	}
	if progress.Registrations, err = where(ctx, n.local, registrations, "id", id[:], readRegistration); err != nil {
		return nil, err
	}
	progress.NIPoST, err = one(ctx, n.local, niposts, "id", id[:], func(f *rowfile.Fields) records.NIPoST {
		readMembership(f, progress.Challenge) // the row of the challenge may lack it after a failed write
		return readNIPoST(f)
	})
	return progress, err
}

func readPoetCertificate(f *rowfile.Fields) records.Certificate {
	return records.Certificate{
		Certifier: f.Bytes(rowfile.AnyLength, "certifier_id"), Data: f.Bytes(rowfile.AnyLength, "certificate"),
		Signature: f.Bytes(rowfile.AnyLength, "signature"),
	}
}

func readRegistration(f *rowfile.Fields) records.Registration {
	return records.Registration{
		Poet:      string(f.Bytes(rowfile.AnyLength, "address")),
		Round:     string(f.Bytes(rowfile.AnyLength, "round_id")),
		Challenge: f.Bytes(32, "hash"), RoundEnd: time.Unix(int64(f.U64("round_end")), 0).UnixNano(),
	}
}

func readNIPoST(f *rowfile.Fields) records.NIPoST {
	return records.NIPoST{
		Nonce: int64(f.U32("post_nonce")), Indices: f.Bytes(rowfile.AnyLength, "post_indices"),
		Pow: int64(f.U64("post_pow")), Units: int64(f.U32("num_units")), VRFNonce: int64(f.U64("vrf_nonce")),
		LabelsPerUnit: int64(f.U64("labels_per_unit")),
	}
}

func readInitialPost(f *rowfile.Fields) records.InitialPost {
	return records.InitialPost{
		Nonce: int64(f.U32("post_nonce")), Indices: f.Bytes(rowfile.AnyLength, "post_indices"),
		Pow:       int64(f.U64("post_pow")),
		Challenge: f.Bytes(32, "challenge"), Units: int64(f.U32("num_units")), Commitment: f.Bytes(32, "commit_atx"),
		VRFNonce: int64(f.U64("vrf_nonce")),
	}
}

// readChallenge reads the challenge of the next ATX. It has a previous ATX, or else a commitment and an initial proof.
func readChallenge(f *rowfile.Fields) records.Challenge {
	c := records.Challenge{
		PublishEpoch: f.U32("epoch"), Sequence: int64(f.U64("sequence")), Positioning: f.Bytes(32, "pos_atx"),
	}
	readMembership(f, &c)
	previous := rowfile.OptionalID[wire.ATXID](f, "prev_atx")
	commitment := rowfile.OptionalID[wire.ATXID](f, "commit_atx")
	if previous != nil && !wire.IsZero(*previous) {
		c.Previous = previous[:]
		return c
	}
	if commitment != nil {
		c.Commitment = commitment[:]
	}
	c.Nonce = new(int64(f.U32("post_nonce")))
	c.Pow = new(int64(f.U64("post_pow")))
	c.Indices = f.Bytes(rowfile.AnyLength, "post_indices")
	return c
}

// ATXs returns an identity's ATXs, in no order. Blob is empty for those from a checkpoint.
func (n *Node) ATXs(ctx context.Context, id wire.NodeID) ([]history.ATX, error) {
	return where(ctx, n.state, history.ATXs, "node_id", id[:], readBareATX)
}

// ATX returns an ATX of any identity. Like the methods below it returns nil if there is no row.
func (n *Node) ATX(ctx context.Context, id wire.ATXID) (*history.ATX, error) {
	return one(ctx, n.state, history.ATXs, "id", id[:], readBareATX)
}

// readBareATX also accepts an ATX of a checkpoint. Placeholders stand for the values that such a row lacks.
func readBareATX(f *rowfile.Fields) history.ATX {
	if len(f.OptionalBytes("blob")) > 0 {
		return rowfile.ReadATX(f)
	}
	f.Values["blob"] = []byte{0}
	f.Values["version"] = int64(1)
	f.Values["weight"] = int64(0)
	a := rowfile.ReadATX(f)
	a.Blob = nil
	return a
}

// Ballots returns the ballots that refer to an ATX.
func (n *Node) Ballots(ctx context.Context, atx wire.ATXID) ([]history.Ballot, error) {
	return where(ctx, n.state, history.Ballots, "atx", atx[:], rowfile.ReadBallot)
}

// Certificates calls f with all certificates. Nodes prune the certificates of old layers.
func (n *Node) Certificates(ctx context.Context, f func(*history.Certificate)) error {
	for c, err := range rowfile.Scan(ctx, n.state, history.Certificates, rowfile.ReadCertificate) {
		if err != nil {
			return err
		}
		if len(c.Blob) > 0 {
			f(&c)
		}
	}
	return nil
}

// PoetProof returns a PoET proof.
func (n *Node) PoetProof(ctx context.Context, ref wire.PoetProofRef) (*history.PoetProof, error) {
	return one(ctx, n.state, history.PoetProofs, "ref", ref[:], rowfile.ReadPoetProof)
}

// Malicious reports whether the node has a malfeasance proof of an identity.
func (n *Node) Malicious(ctx context.Context, id wire.NodeID) (bool, error) {
	found, err := one(ctx, n.state, history.Identities, "node_id", id[:], rowfile.ReadIdentity)
	if found == nil && err == nil {
		found, err = one(ctx, n.state, rowfile.Malfeasance, "node_id", id[:], rowfile.ReadIdentity)
	}
	return found != nil, err
}

// Wedding returns an identity's marriage.
func (n *Node) Wedding(ctx context.Context, id wire.NodeID) (*Wedding, error) {
	return one(ctx, n.state, history.Marriages, "node_id", id[:], func(f *rowfile.Fields) Wedding {
		w := Wedding{ATX: wire.ATXID(f.Bytes(32, "atx"))}
		if t := rowfile.OptionalID[wire.ATXID](f, "target"); t != nil {
			w.Target = new(wire.NodeID(*t))
		}
		return w
	})
}

// readMembership sets the PoET proof of a challenge, if the row has one.
func readMembership(f *rowfile.Fields, c *records.Challenge) {
	ref := f.OptionalBytes("poet_proof_ref")
	raw := f.OptionalBytes("poet_proof_membership")
	if len(ref) == 0 || len(raw) == 0 {
		return
	}
	var m wire.MerkleProofV1
	if err := codec.Decode(raw, &m); err != nil {
		f.Fail("poet_proof_membership", "cannot be decoded: %v", err)
	}
	c.PoetRef = f.Bytes(32, "poet_proof_ref")
	c.MemberIndex = new(int64(m.LeafIndex))
	c.MemberNodes = nil
	for _, node := range m.Nodes {
		c.MemberNodes = append(c.MemberNodes, node[:]...)
	}
}
