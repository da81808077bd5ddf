package malfeasance

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/testutil/merkletest"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// marriagesLeaf is the position of the marriages in the tree of an ATX's
	// fields (spec 04 §2.5).
	marriagesLeaf = 7
	zeroLeafSize  = 32
)

// References returns the signer of an ATX to which a certificate refers.
type References func(wire.ATXID) (wire.NodeID, error)

// BuildDoubleMarry returns a proof that an identity is married in two ATXs. It fails
// with ErrNotMarried if one of them has no certificate of the identity, and with
// RuleSameATX for one ATX.
func BuildDoubleMarry(
	id wire.NodeID, a, b *wire.ActivationTxV2, signer References,
) (*wire.ProofDoubleMarry, error) {
	if a.ID() == b.ID() {
		return nil, violation(RuleSameATX, "%v", a.ID())
	}
	proof := &wire.ProofDoubleMarry{NodeID: id}
	for i, atx := range [2]*wire.ActivationTxV2{a, b} {
		part, err := buildMarry(id, atx, signer)
		if err != nil {
			return nil, err
		}
		proof.Proofs[i] = *part
	}
	return proof, nil
}

func buildMarry(id wire.NodeID, a *wire.ActivationTxV2, signer References) (*wire.MarryProof, error) {
	index, err := certificateOf(id, a, signer)
	if err != nil {
		return nil, err
	}
	fields := a.FieldLeaves()
	_, marriage := merkletest.Prove(merkletest.Blake3, fields[:], marriagesLeaf)

	leaves := make([][]byte, wire.MaxMarriages)
	for i := range leaves {
		leaves[i] = make([]byte, zeroLeafSize)
	}
	for i := range a.Marriages {
		root := a.Marriages[i].MerkleRoot()
		leaves[i] = root[:]
	}
	root, certificate := merkletest.Prove(merkletest.Blake3, leaves, uint64(index))
	return &wire.MarryProof{
		ATXID:                a.ID(),
		MarriageRoot:         wire.Hash32(root),
		MarriageProof:        hashes(marriage),
		CertificateReference: a.Marriages[index].ReferenceAtx,
		CertificateSignature: a.Marriages[index].Signature,
		CertificateIndex:     uint64(index),
		CertificateProof:     hashes(certificate),
		SmesherID:            a.SmesherID,
		Signature:            a.Signature,
	}, nil
}

func certificateOf(id wire.NodeID, a *wire.ActivationTxV2, signer References) (int, error) {
	for i := range a.Marriages {
		reference := a.Marriages[i].ReferenceAtx
		if wire.IsZero(reference) {
			if a.SmesherID == id {
				return i, nil
			}
			continue
		}
		who, err := signer(reference)
		if err != nil {
			return 0, failed("read reference atx", err)
		}
		if who == id {
			return i, nil
		}
	}
	return 0, fmt.Errorf("%w: %v in %v", ErrNotMarried, id, a.ID())
}

// VerifyDoubleMarry verifies a proof and returns the malicious identity (spec 04 §16). Errors are
// RuleErrors.
func VerifyDoubleMarry(v signing.Verifier, p *wire.ProofDoubleMarry) (wire.NodeID, error) {
	if p.Proofs[0].ATXID == p.Proofs[1].ATXID {
		return wire.NodeID{}, violation(RuleSameATX, "%v", p.Proofs[0].ATXID)
	}
	for i := range p.Proofs {
		if err := verifyMarry(v, p.NodeID, &p.Proofs[i]); err != nil {
			return wire.NodeID{}, err
		}
	}
	return p.NodeID, nil
}

func verifyMarry(v signing.Verifier, id wire.NodeID, p *wire.MarryProof) error {
	if !v.Verify(signing.ATX, p.SmesherID, p.ATXID[:], p.Signature) {
		return violation(RuleATXSignature, "%v", p.SmesherID)
	}
	if !v.Verify(signing.Marriage, id, p.SmesherID[:], p.CertificateSignature) {
		return violation(RuleCertificateSignature, "%v", id)
	}
	if !proves(marriagesLeaf, p.MarriageRoot[:], p.MarriageProof, p.ATXID[:]) {
		return violation(RuleMarriageProof, "")
	}
	certificate := wire.MarriageCertificate{ReferenceAtx: p.CertificateReference, Signature: p.CertificateSignature}
	leaf := certificate.MerkleRoot()
	if !proves(p.CertificateIndex, leaf[:], p.CertificateProof, p.MarriageRoot[:]) {
		return violation(RuleCertificateProof, "")
	}
	return nil
}

func proves(index uint64, leaf []byte, nodes []wire.Hash32, root []byte) bool {
	ok, err := merkletest.Verify(merkletest.Blake3, []uint64{index}, [][]byte{leaf}, nodes, root)
	return ok && err == nil
}

func hashes(nodes [][]byte) []wire.Hash32 {
	out := make([]wire.Hash32, len(nodes))
	for i := range nodes {
		copy(out[i][:], nodes[i]) // nodes have 32 bytes, except the coinbase leaf
	}
	return out
}

// Rules of double marriages (spec 04 §16).
const (
	RuleATXSignature         Rule = "bad_atx_signature"
	RuleCertificateSignature Rule = "bad_certificate_signature"
	RuleMarriageProof        Rule = "bad_marriage_proof"
	RuleCertificateProof     Rule = "bad_certificate_proof"
)

// ErrNotMarried means that an ATX has no certificate of the identity, so that no proof can be created.
var ErrNotMarried = errors.New("identity is not married in the atx")
