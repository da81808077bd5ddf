package source

import (
	"cmp"
	"context"
	"time"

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
func (n *Node) Progress(ctx context.Context, id wire.NodeID) (*records.Progress, error) {
	var errs [5]error
	p := new(records.Progress)
	p.InitialPost, errs[0] = one(ctx, n.local, initialPosts, "id", id[:], readInitialPost)
	p.Certificates, errs[1] = where(ctx, n.local, certified, "id", id[:], func(f *fields) records.Certificate {
		return records.Certificate{
			Certifier: f.bytes(anyLength, "certifier_id"), Data: f.bytes(anyLength, "certificate"),
			Signature: f.bytes(anyLength, "signature"),
		}
	})
	if p.Challenge, errs[2] = one(ctx, n.local, challenges, "id", id[:], readChallenge); p.Challenge == nil {
		return p, cmp.Or(errs[:]...)
	}
	p.Registrations, errs[3] = where(ctx, n.local, registrations, "id", id[:], func(f *fields) records.Registration {
		return records.Registration{
			Poet: string(f.bytes(anyLength, "address")), Round: string(f.bytes(anyLength, "round_id")),
			Challenge: f.bytes(32, "hash"), RoundEnd: time.Unix(int64(f.u64("round_end")), 0).UnixNano(),
		}
	})
	p.NIPoST, errs[4] = one(ctx, n.local, niposts, "id", id[:], func(f *fields) records.NIPoST {
		f.membership(p.Challenge) // that of the challenge may be missing after a failed write
		return records.NIPoST{
			Nonce: int64(f.u32("post_nonce")), Indices: f.bytes(anyLength, "post_indices"),
			Pow: int64(f.u64("post_pow")), Units: int64(f.u32("num_units")), VRFNonce: int64(f.u64("vrf_nonce")),
			LabelsPerUnit: int64(f.u64("labels_per_unit")),
		}
	})
	return p, cmp.Or(errs[:]...)
}

func readInitialPost(f *fields) records.InitialPost {
	return records.InitialPost{
		Nonce: int64(f.u32("post_nonce")), Indices: f.bytes(anyLength, "post_indices"), Pow: int64(f.u64("post_pow")),
		Challenge: f.bytes(32, "challenge"), Units: int64(f.u32("num_units")), Commitment: f.bytes(32, "commit_atx"),
		VRFNonce: int64(f.u64("vrf_nonce")),
	}
}

func readChallenge(f *fields) records.Challenge {
	c := records.Challenge{
		PublishEpoch: f.u32("epoch"), Sequence: int64(f.u64("sequence")), Positioning: f.bytes(32, "pos_atx"),
	}
	f.membership(&c)
	previous := optionalID[wire.ATXID](f, "prev_atx")
	commitment := optionalID[wire.ATXID](f, "commit_atx")
	if previous != nil && !wire.IsZero(*previous) {
		c.Previous = previous[:]
		return c
	}
	if commitment != nil {
		c.Commitment = commitment[:]
	}
	c.Nonce, c.Pow = new(int64(f.u32("post_nonce"))), new(int64(f.u64("post_pow")))
	c.Indices = f.bytes(anyLength, "post_indices")
	return c
}

// ATXs returns an identity's ATXs, in no order. Blob is empty for those from a checkpoint.
func (n *Node) ATXs(ctx context.Context, id wire.NodeID) ([]ATX, error) {
	return where(ctx, n.state, ATXs, "node_id", id[:], readBareATX)
}

// ATX returns an ATX of any identity. Like the methods below it returns nil if there is no row.
func (n *Node) ATX(ctx context.Context, id wire.ATXID) (*ATX, error) {
	return one(ctx, n.state, ATXs, "id", id[:], readBareATX)
}

func readBareATX(f *fields) ATX {
	if len(f.optionalBytes("blob")) > 0 {
		return readATX(f)
	}
	f.values["blob"], f.values["version"], f.values["weight"] = []byte{0}, int64(1), int64(0)
	a := readATX(f)
	a.Blob = nil
	return a
}

// Ballots returns the ballots that refer to an ATX.
func (n *Node) Ballots(ctx context.Context, atx wire.ATXID) ([]Ballot, error) {
	return where(ctx, n.state, Ballots, "atx", atx[:], readBallot)
}

// Certificates calls f with all certificates. Nodes prune those of old layers.
func (n *Node) Certificates(ctx context.Context, f func(*Certificate)) error {
	for c, err := range scan(ctx, n.state, Certificates, readCertificate) {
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
func (n *Node) PoetProof(ctx context.Context, ref wire.PoetProofRef) (*PoetProof, error) {
	return one(ctx, n.state, PoetProofs, "ref", ref[:], readPoetProof)
}

// Malicious reports whether the node has a malfeasance proof of an identity.
func (n *Node) Malicious(ctx context.Context, id wire.NodeID) (bool, error) {
	found, err := one(ctx, n.state, Identities, "node_id", id[:], readIdentity)
	if found == nil && err == nil {
		found, err = one(ctx, n.state, malfeasance, "node_id", id[:], readIdentity)
	}
	return found != nil, err
}

// Wedding returns an identity's marriage.
func (n *Node) Wedding(ctx context.Context, id wire.NodeID) (*Wedding, error) {
	return one(ctx, n.state, Marriages, "node_id", id[:], func(f *fields) Wedding {
		w := Wedding{ATX: wire.ATXID(f.bytes(32, "atx"))}
		if t := optionalID[wire.ATXID](f, "target"); t != nil {
			w.Target = new(wire.NodeID(*t))
		}
		return w
	})
}

// membership sets the PoET proof of a challenge, if the row has one.
func (f *fields) membership(c *records.Challenge) {
	ref := f.optionalBytes("poet_proof_ref")
	raw := f.optionalBytes("poet_proof_membership")
	if len(ref) == 0 || len(raw) == 0 {
		return
	}
	var m wire.MerkleProofV1
	if err := codec.Decode(raw, &m); err != nil {
		f.fail("poet_proof_membership", "cannot be decoded: %v", err)
	}
	c.PoetRef = f.bytes(32, "poet_proof_ref")
	c.MemberIndex = new(int64(m.LeafIndex))
	c.MemberNodes = nil
	for _, node := range m.Nodes {
		c.MemberNodes = append(c.MemberNodes, node[:]...)
	}
}
