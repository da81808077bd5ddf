package atx

import (
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// syntaxV1 runs the checks of a version 1 ATX that need no other ATX (spec 04 §9.3–6).
func (r *Rules) syntaxV1(a *wire.ActivationTxV1, current wire.EpochID, proofs Proofs) error {
	switch {
	case a.NIPost == nil:
		return violation(RuleNoNIPost, "")
	case a.NIPost.Post == nil:
		return violation(RuleNoNIPostPost, "")
	case a.NIPost.PostMetadata == nil:
		return violation(RuleNoMetadata, "")
	}
	if err := checkPublishEpoch(a.PublishEpoch, current); err != nil {
		return err
	}
	if wire.IsZero(a.PositioningATXID) {
		return violation(RuleEmptyPositioning, "")
	}
	if wire.IsZero(a.PrevATXID) {
		return r.syntaxInitialV1(a, proofs)
	}
	switch {
	case a.NodeID != nil:
		return violation(RuleNodeIDPresent, "")
	case a.InitialPost != nil:
		return violation(RuleInitialPostPresent, "")
	case a.CommitmentATXID != nil:
		return violation(RuleCommitmentPresent, "")
	}
	return nil
}

// checkPublishEpoch has no lower limit: old ATXs are accepted.
func checkPublishEpoch(publish, current wire.EpochID) error {
	if uint64(publish) > uint64(current)+1 {
		return violation(RulePublishEpoch, "%d in epoch %d", publish, current)
	}
	return nil
}

func (r *Rules) syntaxInitialV1(a *wire.ActivationTxV1, proofs Proofs) error {
	switch {
	case a.InitialPost == nil:
		return violation(RuleInitialPostMissing, "")
	case a.NodeID == nil: // its value is not compared with the signer (spec 04 §22.3)
		return violation(RuleNodeIDMissing, "")
	case a.VRFNonce == nil:
		return violation(RuleVRFNonceMissing, "")
	case a.CommitmentATXID == nil:
		return violation(RuleCommitmentMissing, "")
	case wire.IsZero(*a.CommitmentATXID):
		return violation(RuleEmptyCommitment, "")
	case a.Sequence != 0:
		return violation(RuleSequenceNotZero, "%d", a.Sequence)
	}
	if err := r.checkNonceV1(a, *a.CommitmentATXID, *a.VRFNonce, proofs); err != nil {
		return err
	}
	return checkInitialPost(proofs, a.SmesherID, *a.CommitmentATXID, a.NumUnits, a.InitialPost)
}

// checkNonceV1 verifies a nonce with the labels per unit of the ATX, which must not be
// less than the network's.
func (r *Rules) checkNonceV1(a *wire.ActivationTxV1, commitment wire.ATXID, nonce uint64, proofs Proofs) error {
	perUnit := a.NIPost.PostMetadata.LabelsPerUnit
	if perUnit < r.Params.LabelsPerUnit {
		return violation(RuleVRFNonce, "%d labels per unit, at least %d", perUnit, r.Params.LabelsPerUnit)
	}
	return checkNonce(proofs, post.NonceClaim{
		NodeID: a.SmesherID, CommitmentATX: commitment,
		NumUnits: a.NumUnits, LabelsPerUnit: perUnit, Nonce: nonce,
	})
}
