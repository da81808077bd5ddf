package source

import (
	"context"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// InitialPost is a row of post: the identity's initial PoST, or one for certifiers.
type InitialPost struct {
	Post       wire.PostV1
	Challenge  wire.Hash32
	Units      uint32
	Commitment wire.ATXID
	VRFNonce   uint64
}

// PoetMembership is the membership proof of a challenge in a PoET round.
type PoetMembership struct {
	Ref        wire.PoetProofRef
	Membership wire.MerkleProofV1
}

// Challenge is a row of challenge: the NIPoST challenge that an identity registers with PoETs.
type Challenge struct {
	Publish     wire.EpochID
	Sequence    uint64
	Previous    *wire.ATXID
	Positioning wire.ATXID
	// Commitment and Initial are set only for an initial ATX.
	Commitment *wire.ATXID
	Initial    *wire.PostV1
	// Poet is nil until a PoET proof is selected.
	Poet *PoetMembership
}

// Registration is a row of poet_registration.
type Registration struct {
	Address, Round string
	Challenge      wire.Hash32
	// End is the end of the round, in Unix seconds.
	End int64
}

// NIPoST is a row of nipost: the PoST proof for a PoET proof.
type NIPoST struct {
	Post          wire.PostV1
	Units         uint32
	VRFNonce      uint64
	LabelsPerUnit uint64
	Poet          *PoetMembership
}

// PoetCertificate lets an identity register without a proof of work.
type PoetCertificate struct{ Certifier, Data, Signature []byte }

// Wedding is an identity's marriage. Target is the publisher whose marriage ATX it signed for;
// nil if the database does not have it.
type Wedding struct {
	ATX    wire.ATXID
	Target *wire.NodeID
}

// InitialPost returns an identity's initial PoST. Like the methods below it returns nil if there
// is no row.
func (n *Node) InitialPost(ctx context.Context, id wire.NodeID) (*InitialPost, error) {
	return one(ctx, n.local, initialPosts, "id", id[:], func(f *fields) InitialPost {
		return InitialPost{
			Post: f.post(), Challenge: wire.Hash32(f.bytes(32, "challenge")), Units: f.u32("num_units"),
			Commitment: wire.ATXID(f.bytes(32, "commit_atx")), VRFNonce: f.u64("vrf_nonce"),
		}
	})
}

// Challenge returns the identity's current challenge.
func (n *Node) Challenge(ctx context.Context, id wire.NodeID) (*Challenge, error) {
	return one(ctx, n.local, challenges, "id", id[:], func(f *fields) Challenge {
		c := Challenge{
			Publish:  wire.EpochID(f.u32("epoch")),
			Sequence: f.u64("sequence"), Previous: optionalID[wire.ATXID](f, "prev_atx"),
			Positioning: wire.ATXID(f.bytes(32, "pos_atx")), Commitment: optionalID[wire.ATXID](f, "commit_atx"),
			Poet: f.membership(),
		}
		if c.Previous != nil && wire.IsZero(*c.Previous) {
			c.Previous = nil
		}
		if c.Previous == nil {
			c.Initial = new(f.post())
		}
		return c
	})
}

// Registrations returns the identity's registrations with PoETs.
func (n *Node) Registrations(ctx context.Context, id wire.NodeID) ([]Registration, error) {
	return where(ctx, n.local, registrations, "id", id[:], func(f *fields) Registration {
		return Registration{
			Address: string(f.bytes(anyLength, "address")), Round: string(f.bytes(anyLength, "round_id")),
			Challenge: wire.Hash32(f.bytes(32, "hash")), End: int64(f.u64("round_end")),
		}
	})
}

// NIPoST returns the identity's current NIPoST.
func (n *Node) NIPoST(ctx context.Context, id wire.NodeID) (*NIPoST, error) {
	return one(ctx, n.local, niposts, "id", id[:], func(f *fields) NIPoST {
		return NIPoST{
			Post: f.post(), Units: f.u32("num_units"), VRFNonce: f.u64("vrf_nonce"),
			LabelsPerUnit: f.u64("labels_per_unit"), Poet: f.membership(),
		}
	})
}

// PoetCertificates returns the identity's certificates for PoETs.
func (n *Node) PoetCertificates(ctx context.Context, id wire.NodeID) ([]PoetCertificate, error) {
	return where(ctx, n.local, certified, "id", id[:], func(f *fields) PoetCertificate {
		return PoetCertificate{
			f.bytes(anyLength, "certifier_id"), f.bytes(anyLength, "certificate"), f.bytes(anyLength, "signature"),
		}
	})
}

// ATXs returns an identity's ATXs, in no order. Blob is empty for those from a checkpoint.
func (n *Node) ATXs(ctx context.Context, id wire.NodeID) ([]ATX, error) {
	return where(ctx, n.state, ATXs, "node_id", id[:], readBareATX)
}

// ATX returns an ATX of any identity.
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

func (f *fields) post() wire.PostV1 {
	return wire.PostV1{Nonce: f.u32("post_nonce"), Indices: f.bytes(anyLength, "post_indices"), Pow: f.u64("post_pow")}
}

// membership returns nil if no PoET proof is selected yet.
func (f *fields) membership() *PoetMembership {
	ref, raw := f.optionalBytes("poet_proof_ref"), f.optionalBytes("poet_proof_membership")
	if len(ref) == 0 || len(raw) == 0 {
		return nil
	}
	m := &PoetMembership{Ref: wire.PoetProofRef(f.bytes(32, "poet_proof_ref"))}
	if err := codec.Decode(raw, &m.Membership); err != nil {
		f.fail("poet_proof_membership", "cannot be decoded: %v", err)
	}
	return m
}
