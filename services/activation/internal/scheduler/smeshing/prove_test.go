package smeshing

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/validator/verifying"
)

// nonceVerifier finds all PoST proofs valid, and returns its fields for a VRF nonce.
type nonceVerifier struct {
	valid bool
	err   error
}

func (nonceVerifier) Posts(_ context.Context, _ verifying.Priority, c []atx.PostCheck) ([]atx.PostFinding, []error) {
	return slices.Repeat([]atx.PostFinding{{Valid: true}}, len(c)), make([]error, len(c))
}

func (v nonceVerifier) Nonces([]post.NonceClaim) ([]bool, error) { return []bool{v.valid}, v.err }

// An ATX with an invalid nonce would use the only signature of its epoch.
func TestPostProofs_NeedAValidVRFNonce(t *testing.T) {
	usable := func(v nonceVerifier) error {
		w := &worker{identity: &identity{Smesher: &Smesher{deps: Deps{PostVerifier: v}}}}
		return w.validateProof(t.Context(), wire.Hash32{}, &PostProof{Info: PostInfo{Nonce: new(uint64)}})
	}
	require.NoError(t, usable(nonceVerifier{valid: true}))
	require.ErrorIs(t, usable(nonceVerifier{}), errUnusableProof)
	internal := errors.New("out of memory")
	require.Equal(t, internal, usable(nonceVerifier{err: internal}))
}

// A strict network would reject the ATX, which has used the only signature of its epoch.
func TestPostProofs_MustNotBeWeak(t *testing.T) {
	w := &worker{identity: &identity{Smesher: &Smesher{deps: Deps{PostVerifier: nonceVerifier{valid: true}}}}}
	proof := &PostProof{Post: wire.PostV1{Pow: post.MaxPow}, Info: PostInfo{Nonce: new(uint64)}}
	require.NoError(t, w.validateProof(t.Context(), wire.Hash32{}, proof))
	proof.Post.Pow++
	require.ErrorIs(t, w.validateProof(t.Context(), wire.Hash32{}, proof), errUnusableProof)
}
