package verifying

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/post"
)

// countingPow returns the first byte of its input as the hash, or its error.
type countingPow struct {
	calls int
	err   error
}

func (p *countingPow) Hash(input []byte) ([32]byte, error) {
	p.calls++
	return [32]byte{input[0]}, p.err
}

func TestLocal_HashesAProofOnce(t *testing.T) {
	pow := new(countingPow)
	v, err := post.NewVerifier(params(2), Remembering(pow), 1)
	require.NoError(t, err)
	verified := 0
	pool := New(v, Config{Workers: 1, Verified: func(proofs int, _ time.Duration) { verified += proofs }})
	defer pool.Close()
	tasks := proofs(2, 1)
	for _, task := range []*post.Task{&tasks[0], &tasks[1], &tasks[0]} {
		require.NoError(t, pool.Local().Verify(task))
	}
	require.Equal(t, 2, pow.calls)
	require.Equal(t, 3, verified)
}

func TestPool_SkipsOnlyWhatLocalHasVerified(t *testing.T) {
	v, err := post.NewVerifier(params(2), new(countingPow), 1)
	require.NoError(t, err)
	verified := 0
	pool := New(v, Config{Workers: 1, Verified: func(proofs int, _ time.Duration) { verified += proofs }})
	defer pool.Close()
	isVerified := func(task post.Task) bool {
		before := verified
		pool.Verify(t.Context(), Local, []post.Task{task})
		return verified > before
	}
	accepted := proofs(2, 1)[0]
	accepted.Select, accepted.PowVerified = post.All(), false
	require.True(t, isVerified(accepted))
	require.NoError(t, pool.Local().Verify(&accepted))
	require.False(t, isVerified(accepted))
	for name, change := range map[string]func(*post.Task){
		"identity":   func(task *post.Task) { task.Statement.NodeID[0]++ },
		"commitment": func(task *post.Task) { task.Statement.CommitmentATX[0]++ },
		"challenge":  func(task *post.Task) { task.Statement.Challenge[0]++ },
		"units":      func(task *post.Task) { task.Statement.NumUnits++ },
		"nonce":      func(task *post.Task) { task.Proof.Nonce++ },
		"pow":        func(task *post.Task) { task.Proof.Pow++ },
		"indices":    func(task *post.Task) { task.Proof.Indices = nil },
	} {
		other := accepted
		change(&other)
		require.True(t, isVerified(other), name)
	}
	refused := accepted
	refused.Proof.Indices = nil
	require.Error(t, pool.Local().Verify(&refused))
	require.True(t, isVerified(refused))
}

func TestRemembering_ForgetsErrors(t *testing.T) {
	pow := &countingPow{err: errors.New("out of memory")}
	hasher := Remembering(pow)
	_, err := hasher.Hash([]byte{7})
	require.Equal(t, pow.err, err)
	pow.err = nil
	for _, first := range []byte{7, 8, 7} {
		hash, err := hasher.Hash([]byte{first})
		require.NoError(t, err)
		require.Equal(t, [32]byte{first}, hash)
	}
	require.Equal(t, 3, pow.calls)
}
