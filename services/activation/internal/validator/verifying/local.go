package verifying

import (
	"github.com/smeshery/smeshery/internal/platform/cache"
	"github.com/smeshery/smeshery/pkg/post"
)

// LocalVerifier is a post.Verifier whose proofs count in the metrics of a pool.
type LocalVerifier struct {
	*post.Verifier
	pool *Pool
}

// Local returns the verifier for the proofs that workers and post-services return.
func (p *Pool) Local() LocalVerifier { return LocalVerifier{p.verifier, p} }

// Verify is post.Verifier.Verify. It does not wait for a worker of the pool: its callers are few, and a backlog of
// other proofs would hold up the results of all tasks behind them.
func (v LocalVerifier) Verify(task *post.Task) error {
	result := make(chan error, 1)
	v.pool.verify([]job{{task: *task, result: result}})
	err := <-result
	if err == nil && isComplete(task) {
		v.pool.valid.Add(keyOf(task), struct{}{})
	}
	return err
}

// proofKey has all that the verification of a proof depends on.
type proofKey struct {
	statement post.Statement
	nonce     uint32
	pow       uint64
	indices   string
}

func keyOf(task *post.Task) proofKey {
	proof := &task.Proof
	return proofKey{statement: task.Statement, nonce: proof.Nonce, pow: proof.Pow, indices: string(proof.Indices)}
}

func isComplete(task *post.Task) bool { return task.Select.IsAll() && !task.PowVerified }

// isKnownValid reports whether a task repeats a verification of Local. An identity checks each proof that the queue has
// accepted.
func (p *Pool) isKnownValid(task *post.Task) bool {
	if !isComplete(task) {
		return false
	}
	_, found := p.valid.Get(keyOf(task))
	return found
}

// rememberedProofs suffices for the proofs that a large farm makes at once.
const rememberedProofs = 1 << 14

// Remembering returns a hasher that computes recent hashes only once. A local proof is verified when its worker returns
// it, and in part with its ATX. Its hash is most of the second verification.
func Remembering(hasher post.PowHasher) post.PowHasher {
	return rememberingHasher{hasher, cache.New[string, [32]byte](rememberedProofs)}
}

type rememberingHasher struct {
	hasher post.PowHasher
	hashes cache.LRU[string, [32]byte]
}

// Hash implements post.PowHasher.
func (r rememberingHasher) Hash(input []byte) ([32]byte, error) {
	if hash, ok := r.hashes.Get(string(input)); ok {
		return hash, nil
	}
	hash, err := r.hasher.Hash(input)
	if err == nil {
		r.hashes.Add(string(input), hash)
	}
	return hash, err
}
