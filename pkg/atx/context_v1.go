package atx

import (
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// badIndexError reports an invalid index in the PoST proof of an ATX, which is evidence
// against the identity.
type badIndexError struct{ index uint32 }

func (*badIndexError) Error() string { return "atx: PoST proof has an invalid index" }

// contextV1 checks a version 1 ATX against its dependencies and computes its row (spec
// 04 §9.7–14). All dependencies must be stored.
func (r *Rules) contextV1(m *Message, s Reader, proofs Proofs) (Row, error) {
	a := m.V1
	row := Row{
		ID: m.ID, PublishEpoch: a.PublishEpoch, NodeID: a.SmesherID, Coinbase: a.Coinbase,
		Sequence: a.Sequence, Commitment: a.CommitmentATXID,
	}
	commitment, err := r.ancestryV1(a, s, proofs, &row)
	if err != nil {
		return Row{}, err
	}
	if row.BaseHeight, err = r.baseHeight(s, a.PositioningATXID, a.PublishEpoch); err != nil {
		return Row{}, err
	}
	if a.NumUnits < r.Params.MinNumUnits || a.NumUnits > r.Params.MaxNumUnits {
		return Row{}, violation(RuleNumUnits, "%d", a.NumUnits)
	}
	if a.NIPost.PostMetadata.LabelsPerUnit < r.Params.LabelsPerUnit {
		return Row{}, violation(RuleLabelsPerUnit, "%d", a.NIPost.PostMetadata.LabelsPerUnit)
	}
	if err := checkNIPostV1(a, commitment, proofs); err != nil {
		return Row{}, err
	}
	return row, r.weighV1(a, s, &row)
}

// ancestryV1 checks commitment and previous ATX, and sets effective units and nonce
// (spec 04 §9.7–8). It returns the identity's commitment.
func (r *Rules) ancestryV1(a *wire.ActivationTxV1, s Reader, proofs Proofs, row *Row) (wire.ATXID, error) {
	if a.CommitmentATXID != nil { // an initial ATX, as syntaxV1 has checked
		row.EffectiveUnits = a.NumUnits
		row.VRFNonce = *a.VRFNonce
		return *a.CommitmentATXID, r.checkCommitment(s, *a.CommitmentATXID, a.PublishEpoch)
	}
	commitment, err := commitmentOf(s, a.SmesherID)
	if err != nil {
		return wire.ATXID{}, err
	}
	return commitment, r.chainedV1(a, commitment, s, proofs, row)
}

func (r *Rules) chainedV1(a *wire.ActivationTxV1, commitment wire.ATXID, s Reader, proofs Proofs, row *Row) error {
	if a.PrevATXID == r.Params.Golden { // it is not a dependency, so it was not checked before
		return violation(RulePreviousGolden, "")
	}
	prev, err := need(s, a.PrevATXID)
	switch {
	case err != nil:
		return err
	case prev.NodeID != a.SmesherID:
		return violation(RulePreviousOfOther, "%v", prev.NodeID)
	case prev.PublishEpoch >= a.PublishEpoch:
		return violation(RulePreviousEpoch, "%d, in %d", prev.PublishEpoch, a.PublishEpoch)
	case a.Sequence != prev.Sequence+1:
		return violation(RuleSequence, "%d after %d", a.Sequence, prev.Sequence)
	}
	row.VRFNonce = prev.VRFNonce
	if a.VRFNonce != nil {
		row.VRFNonce = *a.VRFNonce
	}
	if a.VRFNonce != nil || a.NumUnits > prev.EffectiveUnits {
		if err := r.checkNonceV1(a, commitment, row.VRFNonce, proofs); err != nil {
			return err
		}
	}
	declared, ok, err := s.Units(a.PrevATXID, a.SmesherID)
	switch {
	case err != nil:
		return failed("read units of previous atx", err)
	case !ok:
		return violation(RulePreviousWithoutID, "%v", a.PrevATXID)
	}
	row.EffectiveUnits = min(a.NumUnits, declared)
	return nil
}

func checkNIPostV1(a *wire.ActivationTxV1, commitment wire.ATXID, proofs Proofs) error {
	if !a.NIPost.PostMetadata.Provable() {
		return violation(RulePost, "challenge of %d bytes", len(a.NIPost.PostMetadata.Challenge))
	}
	found, err := proofs.Post(PostCheck{
		Statement: post.Statement{
			NodeID: a.SmesherID, CommitmentATX: commitment,
			Challenge: wire.Hash32(a.NIPost.PostMetadata.PoetRef()), NumUnits: a.NumUnits,
		},
		Post: a.NIPost.Post,
	})
	switch {
	case err != nil:
		return failed("check post", err)
	case found.BadIndex:
		return &badIndexError{found.Index}
	case !found.Valid:
		return violation(RulePost, "of %v", a.SmesherID)
	}
	return nil
}

// weighV1 checks the membership proof and computes the weight (spec 04 §9.13–14).
func (r *Rules) weighV1(a *wire.ActivationTxV1, s Reader, row *Row) error {
	proof, err := needPoet(s, a.NIPost.PostMetadata.PoetRef())
	if err != nil {
		return err
	}
	member := a.NIPost.Membership
	challenge := [1]poet.Node{poet.Node(a.NIPostChallengeV1.Hash())}
	index := [1]uint64{member.LeafIndex}
	if err := poet.VerifyMembership(poet.Node(proof.Statement), challenge[:], index[:], member.Nodes); err != nil {
		return violation(RuleMembership, "%v", err)
	}
	return r.weigh(row, []poet.PostUnits{{Leaves: proof.Leaves, Units: row.EffectiveUnits}})
}

// weigh sets units, ticks and weight of a row (spec 04 §10.17–18, spec 10 §3).
func (r *Rules) weigh(row *Row, posts []poet.PostUnits) error {
	if r.Params.Strict.InEpoch(row.PublishEpoch) {
		maxLeaves := r.Params.Strict.MaxTicks * r.Params.TickSize
		for i := range posts {
			posts[i].Leaves = min(posts[i].Leaves, maxLeaves)
		}
	}
	total, err := poet.WeightOf(posts, r.Params.TickSize)
	if err != nil {
		return violation(RuleWeight, "%v", err)
	}
	row.EffectiveUnits = total.Units
	row.Ticks = total.Ticks
	row.Weight = total.Weight
	return nil
}
