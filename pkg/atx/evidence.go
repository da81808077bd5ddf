package atx

import (
	"fmt"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// detectV1 returns a malfeasance proof if a new version 1 ATX is evidence against its
// identity, else nil (spec 04 §15.4–15.5).
func (r *Rules) detectV1(m *Message, s State) (*wire.MalfeasanceProof, error) {
	known, err := s.Malicious(m.NodeID())
	if err != nil {
		return nil, failed("read malicious", err)
	}
	if known {
		return nil, nil
	}
	proof, err := r.doublePublish(m, s)
	if proof != nil || err != nil {
		return proof, err
	}
	return r.wrongPrevious(m, s)
}

func (r *Rules) proofFor(m *Message, kind wire.MalfeasanceType, data wire.MalfeasanceData) *wire.MalfeasanceProof {
	return &wire.MalfeasanceProof{
		Layer: m.PublishEpoch().FirstLayer(r.Params.LayersPerEpoch), Type: kind, Data: data,
	}
}

func (r *Rules) doublePublish(m *Message, s State) (*wire.MalfeasanceProof, error) {
	other, found, err := s.SignedIn(m.NodeID(), m.PublishEpoch())
	switch {
	case err != nil:
		return nil, failed("search double publish", err)
	case !found || other == m.ID:
		return nil, nil
	case s.Local(m.NodeID()):
		return nil, fmt.Errorf("%w: %v and %v", ErrLocalDoublePublish, other, m.ID)
	}
	old, err := r.evidence(other, s)
	if old == nil {
		return nil, err
	}
	return r.proofFor(m, wire.MultipleATXs, &wire.AtxProof{Messages: [2]wire.AtxProofMsg{
		atxProofMsg(old, other), atxProofMsg(m.V1, m.ID),
	}}), nil
}

func atxProofMsg(a *wire.ActivationTxV1, id wire.ATXID) wire.AtxProofMsg {
	return wire.AtxProofMsg{
		InnerMsg:  wire.ATXMetadata{PublishEpoch: a.PublishEpoch, MsgHash: wire.Hash32(id)},
		SmesherID: a.SmesherID,
		Signature: a.Signature,
	}
}

// wrongPrevious compares the previous ATX with the newest one. If it was used before,
// this is evidence; any other difference is ignored.
func (r *Rules) wrongPrevious(m *Message, s State) (*wire.MalfeasanceProof, error) {
	last, _, err := s.LastPost(m.NodeID(), m.PublishEpoch())
	if err != nil {
		return nil, failed("search previous atx", err)
	}
	if last == m.V1.PrevATXID { // both zero if there is no previous ATX
		return nil, nil
	}
	other, found, err := s.PostOn(m.NodeID(), m.V1.PrevATXID)
	switch {
	case err != nil:
		return nil, failed("search shared previous atx", err)
	case !found || other == m.ID:
		return nil, nil
	case s.Local(m.NodeID()):
		return nil, fmt.Errorf("%w: %v and %v", ErrLocalWrongPrevious, other, m.ID)
	}
	old, err := r.evidence(other, s)
	if old == nil {
		return nil, err
	}
	return r.proofFor(m, wire.InvalidPrevATX, &wire.InvalidPrevAtxProof{Atx1: *m.V1, Atx2: *old}), nil
}

// evidence returns a stored ATX of version 1 with its signature. It is nil without an error if the node has pruned it:
// then peers accept the new ATX, and make the proof.
func (r *Rules) evidence(id wire.ATXID, s State) (*wire.ActivationTxV1, error) {
	blob, found, err := s.Blob(id)
	if err != nil {
		return nil, failed("read atx blob", err)
	}
	if !found || len(blob) == 0 {
		row, found, err := s.ATX(id)
		if err != nil {
			return nil, failed("read atx", err)
		}
		wasReceived := found && row.Received != 0
		if wasReceived && r.Params.Versions.At(row.PublishEpoch) == Version1 {
			return nil, nil
		}
		return nil, fmt.Errorf("%w: %v is from a checkpoint, or not of version 1", ErrNoEvidence, id)
	}
	publish, err := wire.PublishEpochOf(blob)
	if err != nil {
		return nil, failed("decode stored atx", err)
	}
	if r.Params.Versions.At(publish) != Version1 {
		return nil, fmt.Errorf("%w: %v is not of version 1", ErrNoEvidence, id)
	}
	var a wire.ActivationTxV1
	if err := codec.Decode(blob, &a); err != nil {
		return nil, failed("decode stored atx", err)
	}
	return &a, nil
}

// detectV2 reports whether a version 2 ATX conflicts with another one. The network has
// no message for such evidence yet; the signer is only marked as malicious in the cache
// (spec 04 §16).
func detectV2(m *Message, posts []Post, marriage *MarriageChange, s State) (bool, error) {
	known, err := s.MaliciousMarried(m.NodeID())
	if err != nil {
		return false, failed("read malicious", err)
	}
	marriedAsMalicious := marriage != nil && contains(marriage.Malicious, m.NodeID())
	if known || marriedAsMalicious {
		return true, nil
	}
	for _, detect := range []func(*Message, []Post, *MarriageChange, State) (bool, error){
		doubleMarry, doublePost, doubleMerge, sharedPrevious,
	} {
		if found, err := detect(m, posts, marriage, s); found || err != nil {
			return found, err
		}
	}
	return false, nil
}

// doubleMarry finds an identity that is married elsewhere. A marriage from a checkpoint
// does not count (spec 04 §22.9).
func doubleMarry(m *Message, _ []Post, marriage *MarriageChange, s State) (bool, error) {
	if marriage == nil {
		return false, nil
	}
	for _, id := range marriage.spouses {
		old, married, err := s.Marriage(id)
		if err != nil {
			return false, failed("read marriage", err)
		}
		if !married || old.ATX == m.ID {
			continue
		}
		if received, err := wasReceived(s, old.ATX); received || err != nil {
			return received, err
		}
	}
	return false, nil
}

// wasReceived reports whether an ATX is not from a checkpoint. A pruned one has only its
// time, and one that is being stored has only its blob.
func wasReceived(s State, id wire.ATXID) (bool, error) {
	row, found, err := s.ATX(id)
	if err != nil {
		return false, failed("read atx", err)
	}
	if found && row.Received != 0 {
		return true, nil
	}
	blob, found, err := s.Blob(id)
	if err != nil {
		return false, failed("read atx blob", err)
	}
	return found && len(blob) > 0, nil
}

func doublePost(m *Message, posts []Post, _ *MarriageChange, s State) (bool, error) {
	for _, p := range posts {
		other, found, err := s.PostIn(p.NodeID, m.PublishEpoch())
		if err != nil {
			return false, failed("search double post", err)
		}
		if found && other != m.ID {
			return true, nil
		}
	}
	return false, nil
}

func doubleMerge(m *Message, _ []Post, _ *MarriageChange, s State) (bool, error) {
	if m.V2.MarriageATX == nil {
		return false, nil
	}
	other, found, err := s.MergedIn(*m.V2.MarriageATX, m.PublishEpoch())
	if err != nil {
		return false, failed("search double merge", err)
	}
	return found && other != m.ID, nil
}

func sharedPrevious(m *Message, posts []Post, _ *MarriageChange, s State) (bool, error) {
	for _, p := range posts {
		last, _, err := s.LastPost(p.NodeID, m.PublishEpoch())
		if err != nil {
			return false, failed("search previous atx", err)
		}
		if last == p.Previous {
			continue
		}
		other, found, err := s.PostOn(p.NodeID, p.Previous)
		if err != nil {
			return false, failed("search shared previous atx", err)
		}
		if found && other != m.ID {
			return true, nil
		}
	}
	return false, nil
}
