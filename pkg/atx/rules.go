package atx

import (
	"fmt"

	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Rules validates ATXs of one network.
type Rules struct {
	Params   Params
	Verifier signing.Verifier
}

// checkNonce verifies a VRF nonce, or fails if there is no threshold for its size (spec
// 04 §22.6).
func checkNonce(proofs Proofs, claim post.NonceClaim) error {
	if _, err := claim.Difficulty(); err != nil {
		return violation(RuleVRFNonce, "%d units of %d labels", claim.NumUnits, claim.LabelsPerUnit)
	}
	valid, err := proofs.Nonce(claim)
	if err != nil {
		return failed("check vrf nonce", err)
	}
	if !valid {
		return violation(RuleVRFNonce, "%d", claim.Nonce)
	}
	return nil
}

// checkInitialPost verifies all indices of an initial proof; its challenge is zero.
func checkInitialPost(proofs Proofs, id wire.NodeID, commitment wire.ATXID, units uint32, p *wire.PostV1) error {
	found, err := proofs.Post(PostCheck{
		Statement: post.Statement{NodeID: id, CommitmentATX: commitment, NumUnits: units},
		Post:      p,
		All:       true,
	})
	if err != nil {
		return failed("check initial post", err)
	}
	if !found.Valid {
		return violation(RuleInitialPost, "of %v", id)
	}
	return nil
}

// olderThan returns a stored ATX, or fails with rule if it was not published before an epoch.
func (r *Rules) olderThan(s Reader, id wire.ATXID, publish wire.EpochID, rule Rule) (Row, error) {
	row, err := need(s, id)
	if err != nil {
		return Row{}, err
	}
	if row.PublishEpoch >= publish {
		return Row{}, violation(rule, "%v of epoch %d, in epoch %d", id, row.PublishEpoch, publish)
	}
	return row, nil
}

// baseHeight returns the base tick height of an ATX: the height of its positioning ATX,
// or 0 for the golden one.
func (r *Rules) baseHeight(s Reader, positioning wire.ATXID, publish wire.EpochID) (uint64, error) {
	if positioning == r.Params.Golden {
		return 0, nil
	}
	row, err := r.olderThan(s, positioning, publish, RulePositioningEpoch)
	return row.Height(), err
}

// checkCommitment checks that the commitment is the golden ATX or an older one.
func (r *Rules) checkCommitment(s Reader, commitment wire.ATXID, publish wire.EpochID) error {
	if commitment == r.Params.Golden {
		return nil
	}
	_, err := r.olderThan(s, commitment, publish, RuleCommitmentEpoch)
	return err
}

// commitmentOf returns the commitment ATX of an identity's labels.
func commitmentOf(s Reader, id wire.NodeID) (wire.ATXID, error) {
	commitment, ok, err := s.Commitment(id)
	if err != nil {
		return wire.ATXID{}, failed("read commitment", err)
	}
	if !ok {
		return wire.ATXID{}, violation(RuleNoCommitment, "%v", id)
	}
	return commitment, nil
}

// need reads an ATX that must be stored.
func need(s Reader, id wire.ATXID) (Row, error) {
	row, ok, err := s.ATX(id)
	if err != nil {
		return Row{}, failed("read atx", err)
	}
	if !ok {
		return Row{}, fmt.Errorf("%w: atx %v", ErrMissing, id)
	}
	return row, nil
}

// needPoet reads a PoET proof that must be stored.
func needPoet(s Reader, ref wire.PoetProofRef) (PoetProof, error) {
	proof, ok, err := s.Poet(ref)
	if err != nil {
		return PoetProof{}, failed("read poet proof", err)
	}
	if !ok {
		return PoetProof{}, fmt.Errorf("%w: poet proof %v", ErrMissing, ref)
	}
	return proof, nil
}

func failed(doing string, err error) error {
	return fmt.Errorf("%w: %s: %w", ErrState, doing, err)
}

// MissingOf returns the dependencies of a message that are not stored. The error is ErrState.
func (r *Rules) MissingOf(m *Message, s Reader) (Dependencies, error) {
	all := m.Dependencies(r.Params.Golden)
	var missing Dependencies
	for _, ref := range all.Poets {
		_, ok, err := s.Poet(ref)
		if err != nil {
			return Dependencies{}, failed("read poet proof", err)
		}
		if !ok {
			missing.Poets = append(missing.Poets, ref)
		}
	}
	for _, id := range all.ATXs {
		_, ok, err := s.ATX(id)
		if err != nil {
			return Dependencies{}, failed("read atx", err)
		}
		if !ok {
			missing.ATXs = append(missing.ATXs, id)
		}
	}
	return missing, nil
}
