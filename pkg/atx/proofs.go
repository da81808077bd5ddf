package atx

import (
	"errors"

	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// PostCheck is a request to verify a PoST proof.
type PostCheck struct {
	Statement post.Statement
	Post      *wire.PostV1
	// All verifies every index, instead of this node's subset (spec 04 §11.1).
	All bool
}

// PostFinding is the result of a PostCheck.
type PostFinding struct {
	Valid bool
	// Index is the position of the invalid index, if BadIndex is set. Only an invalid
	// index proves malfeasance.
	BadIndex bool
	Index    uint32
}

// Proofs verifies PoST proofs, the expensive part of every ATX. An implementation may
// queue the work and block the caller. Errors are internal.
type Proofs interface {
	Post(PostCheck) (PostFinding, error)
	// Nonce reports whether the label of a VRF nonce is below the threshold for the
	// claimed size (spec 04 §12.3).
	Nonce(post.NonceClaim) (bool, error)
}

// PostVerifier decides what is verified of PoST proofs and VRF nonces, and what the results mean for an ATX. Its
// errors are internal.
type PostVerifier struct {
	Verifier *post.Verifier
	// Seed selects the indices that this node checks: its peer ID.
	Seed []byte
}

// Posts returns a finding and an error for each check. verify is Verifier.VerifyBatch, or divides that work among
// several cores.
func (s PostVerifier) Posts(checks []PostCheck, verify func([]post.Task) []error) ([]PostFinding, []error) {
	tasks := make([]post.Task, len(checks))
	for i, c := range checks {
		tasks[i] = post.Task{
			Proof:     post.Proof{Nonce: c.Post.Nonce, Indices: c.Post.Indices, Pow: c.Post.Pow},
			Statement: c.Statement,
			Select:    post.All(),
		}
		if !c.All {
			tasks[i].Select = post.Subset(s.Verifier.Params().K3, s.Seed)
		}
	}
	found := make([]PostFinding, len(checks))
	errs := make([]error, len(checks))
	for i, err := range verify(tasks) {
		found[i], errs[i] = postFinding(err)
	}
	return found, errs
}

func postFinding(err error) (PostFinding, error) {
	if err == nil {
		return PostFinding{Valid: true}, nil
	}
	if ordinal, ok := post.InvalidIndex(err); ok {
		return PostFinding{BadIndex: true, Index: uint32(ordinal)}, nil
	}
	if post.RuleOf(err) != "" {
		return PostFinding{}, nil
	}
	return PostFinding{}, err
}

// Nonces reports for each VRF nonce whether it is valid. After an error, none is.
func (s PostVerifier) Nonces(claims []post.NonceClaim) ([]bool, error) {
	valid := make([]bool, len(claims))
	for i, err := range s.Verifier.VerifyNonces(claims) {
		if _, breaksRule := errors.AsType[*post.RuleError](err); err != nil && !breaksRule {
			return make([]bool, len(claims)), err
		}
		valid[i] = err == nil
	}
	return valid, nil
}

// hasWeakPost reports whether a proof of a message is weak. That is no part of Proofs, whose findings can be
// evidence of malfeasance, also about old ATXs.
func (p *Params) hasWeakPost(m *Message) bool {
	weak := func(proof *wire.PostV1, units uint32) bool {
		return proof != nil && post.Proof{Indices: proof.Indices, Pow: proof.Pow}.IsWeak(p.K2, units, p.LabelsPerUnit)
	}
	if a := m.V1; a != nil {
		return weak(a.InitialPost, a.NumUnits) || a.NIPost != nil && weak(a.NIPost.Post, a.NumUnits)
	}
	for _, sub := range subPosts(m.V2) {
		hasWeakProof := weak(&sub.Post, sub.NumUnits) || m.V2.Initial != nil && weak(&m.V2.Initial.Post, sub.NumUnits)
		if hasWeakProof {
			return true
		}
	}
	return false
}
