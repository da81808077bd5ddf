package post_test

import (
	"crypto/sha256"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// cheapPow stands in for RandomX.
type cheapPow struct{}

func (cheapPow) Hash(input []byte) ([32]byte, error) { return sha256.Sum256(input), nil }

// A prover has three quarters of its labels and one proof of work, and tries each top byte.
func TestIsWeak_FindsTheProofsOfFreeTries(t *testing.T) {
	const labels = 1 << 12
	params := post.Params{
		MinNumUnits: 1, MaxNumUnits: 1, LabelsPerUnit: labels, K1: 26, K2: 37, K3: 37,
		Scrypt: post.Scrypt{N: 2, R: 1, P: 1}, PowDifficulty: [32]byte{0x00, 0x10},
	}
	labeler, err := post.NewLabeler(params.Scrypt)
	require.NoError(t, err)
	stored := make([]byte, labels*3/4*post.LabelSize)
	labeler.Range(post.Commitment(wire.NodeID{}, wire.ATXID{}), 0, stored, nil)
	verifier, err := post.NewVerifier(params, cheapPow{}, 1)
	require.NoError(t, err)
	difficulty, err := post.ProvingDifficulty(params.K1, labels)
	require.NoError(t, err)

	task := post.PowTask{Difficulty: params.PowDifficulty}
	var solution uint64
	for verifier.VerifySolution(&task, solution) != nil {
		solution++
	}
	free := 0
	for top := range uint64(256) {
		pow := top<<56 | solution
		scanner, err := post.NewScanner(wire.Hash32{}, 0, []uint64{pow}, difficulty)
		require.NoError(t, err)
		nonce, indices, won := post.NewTally(scanner, params.K2).Add(scanner.Scan(stored, 0, nil))
		if !won || top == 0 {
			continue
		}
		free++
		proof := post.Finish(nonce, indices, pow, labels)
		require.NoError(t, verifier.Verify(&post.Task{Proof: proof, Statement: post.Statement{NumUnits: 1}}))
		require.True(t, proof.IsWeak(params.K2, 1, labels))
	}
	require.Positive(t, free)
}

// Each input of the ciphers must cost a proof of work. A nonce is one of the 16 tries that the work has paid for.
func TestPowInput_HasAllBitsThatAStrongProofMayChoose(t *testing.T) {
	inputs := map[[48]byte]bool{post.PowInput(0, 0, [8]byte{}, wire.NodeID{}): true}
	requireNew := func(pow uint64, group uint32) {
		input := post.PowInput(pow, group, [8]byte{}, wire.NodeID{})
		require.False(t, inputs[input], "pow %#x in group %d", pow, group)
		inputs[input] = true
	}
	for bit := range 64 {
		if proof := (post.Proof{Pow: 1 << bit}); !proof.IsWeak(1, 1, 1) {
			requireNew(proof.Pow, 0)
		}
	}
	for group := uint32(1); group <= post.MaxNonceGroup; group++ {
		requireNew(0, group)
	}
}
