package intake

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/validator/verifying"
)

// zeroPow makes every proof of work valid.
type zeroPow struct{}

func (zeroPow) Hash([]byte) ([32]byte, error) { return [32]byte{}, nil }

// The size of the PoST data of a provedATX. Half of its labels are valid in a proof.
const (
	provedUnits, provedLabels, provedIndices = 16, 1024, 4
	noBadIndex                               = -1
)

// provedATX is the first ATX of an identity, for an Intake with the PostVerifier of production.
type provedATX struct {
	t        *testing.T
	chain    *chain
	in       *Intake
	verifier *post.Verifier
	atx      wire.ActivationTxV1
}

func newProvedATX(t *testing.T) *provedATX {
	c, database := newChain(1), storetest.DB(t, schema)
	c.params.LabelsPerUnit = provedLabels / provedUnits
	verifier, err := post.NewVerifier(post.Params{
		MinNumUnits: provedUnits, MaxNumUnits: provedUnits, LabelsPerUnit: c.params.LabelsPerUnit,
		K1: provedLabels / 2, K2: provedIndices, K3: provedIndices,
		PowDifficulty: [32]byte{0xff}, Scrypt: post.Scrypt{N: 2, R: 1, P: 1},
	}, zeroPow{}, 1)
	require.NoError(t, err)
	pool := verifying.New(verifier, verifying.Config{Workers: 1})
	t.Cleanup(pool.Close)
	p := &provedATX{t: t, chain: c, verifier: verifier}
	p.in = c.intake(t, database, CPU{Verifier: verifier, Pool: pool, Seed: []byte("peer")})
	c.proof = p.prove(wire.Hash32{}, noBadIndex)
	require.NoError(t, codec.Decode(epochs(t, database, c, 1)[0].Blob, &p.atx))
	return p
}

// prove returns a proof in which only the index at position bad is invalid.
func (p *provedATX) prove(challenge wire.Hash32, bad int) *wire.PostV1 {
	task := post.Task{Statement: post.Statement{
		NodeID: p.chain.keys[0].NodeID(), CommitmentATX: p.chain.params.Golden,
		Challenge: challenge, NumUnits: provedUnits,
	}}
	indices := make([]uint64, provedIndices)
	for at, index := 0, uint64(0); at < len(indices); index++ {
		require.Less(p.t, index, uint64(provedLabels))
		indices[at] = index
		task.Proof, task.Select = post.Finish(0, indices, 0, provedLabels), post.One(at)
		if invalid := p.verifier.Verify(&task) != nil; invalid == (at == bad) {
			at++
		}
	}
	return &wire.PostV1{Indices: task.Proof.Indices}
}

// gossip validates the ATX with a valid or an invalid VRF nonce, and with an invalid index at position bad.
func (p *provedATX) gossip(validNonce bool, bad int) atx.Outcome {
	a, c := &p.atx, p.chain
	claim := post.NonceClaim{
		NodeID: a.SmesherID, CommitmentATX: c.params.Golden,
		NumUnits: provedUnits, LabelsPerUnit: c.params.LabelsPerUnit,
	}
	for ; (p.verifier.VerifyNonce(&claim) == nil) != validNonce; claim.Nonce++ {
		require.Less(p.t, claim.Nonce, uint64(provedLabels))
	}
	a.VRFNonce, a.NIPost.Post = &claim.Nonce, p.prove(wire.Hash32(a.NIPost.PostMetadata.PoetRef()), bad)
	var err error
	a.Signature, err = c.keys[0].Sign(c.prefix, signing.SignATXv1{ATX: a})
	require.NoError(p.t, err)
	out, err := p.in.Handle(p.t.Context(), []Item{{Blob: codec.MustEncode(a), Received: time.Unix(100, 0)}}, c.epoch)
	require.NoError(p.t, err)
	return out[0]
}

func TestCPU_RejectsInvalidVRFNonce(t *testing.T) {
	t.Parallel()
	p := newProvedATX(t)
	out := p.gossip(false, noBadIndex)
	require.Equal(t, validation.Reject, out.Action)
	require.Equal(t, atx.RuleVRFNonce, atx.RuleOf(out.Err))
	out = p.gossip(true, noBadIndex)
	require.Equal(t, validation.Accept, out.Action, "%v", out.Err)
}

// Peers reject a malfeasance proof that names a valid index, and disconnect from its sender.
func TestCPU_MalfeasanceProofNamesTheInvalidIndex(t *testing.T) {
	t.Parallel()
	for bad := range provedIndices {
		out := newProvedATX(t).gossip(true, bad)
		require.NotNil(t, out.Effects, "%v", out.Err)
		require.Nil(t, out.Effects.Row)
		var proof wire.MalfeasanceProof
		require.NoError(t, codec.Decode(out.Effects.Proof.Encoded, &proof))
		require.EqualValues(t, bad, proof.Data.(*wire.InvalidPostIndexProof).InvalidIdx)
	}
}
