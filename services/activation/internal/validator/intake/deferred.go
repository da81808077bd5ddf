package intake

import (
	"encoding/binary"

	"github.com/smeshery/smeshery/internal/platform/cache"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// key is a hash of everything that a verification depends on.
type key wire.Hash32

// postKey returns the key under which the result of a PoST verification is cached.
func postKey(c *atx.PostCheck) key {
	b := make([]byte, 0, 128+len(c.Post.Indices))
	b = append(b, 'p') // the keys of VRF nonces in the same cache begin with another letter
	b = append(b, c.Statement.NodeID[:]...)
	b = append(b, c.Statement.CommitmentATX[:]...)
	b = append(b, c.Statement.Challenge[:]...)
	b = binary.LittleEndian.AppendUint32(b, c.Statement.NumUnits)
	b = binary.LittleEndian.AppendUint32(b, c.Post.Nonce)
	b = binary.LittleEndian.AppendUint64(b, c.Post.Pow)
	// A check of all labels has another key than a check of some. The zero separates that flag from the indices.
	if c.All {
		b = append(b, 1)
	}
	b = append(b, 0)
	return key(wire.Sum(b, c.Post.Indices))
}

func nonceKey(c *post.NonceClaim) key {
	b := make([]byte, 0, 96)
	b = append(b, 'n')
	b = append(b, c.NodeID[:]...)
	b = append(b, c.CommitmentATX[:]...)
	b = binary.LittleEndian.AppendUint32(b, c.NumUnits)
	b = binary.LittleEndian.AppendUint64(b, c.LabelsPerUnit)
	return key(wire.Sum(binary.LittleEndian.AppendUint64(b, c.Nonce)))
}

// checkResult is the result of a verification; err is an internal error.
type checkResult struct {
	post atx.PostFinding // Valid also for nonces
	err  error
}

var assumedValid = checkResult{post: atx.PostFinding{Valid: true}}

// deferredProofs implements atx.Proofs for a batch: it returns cached results, and otherwise
// assumes that a proof is valid and lists it for verifyDeferred.
type deferredProofs struct {
	memo    memo
	results map[key]checkResult // of this batch, with internal errors
	// unsigned is set for local ATXs before their signatures, whose proofs are never skipped.
	unsigned bool

	posts     []atx.PostCheck
	postKeys  []key
	nonces    []post.NonceClaim
	nonceKeys []key
}

// Post implements atx.Proofs.
func (q *deferredProofs) Post(c atx.PostCheck) (atx.PostFinding, error) {
	k := postKey(&c)
	if a, ok := q.known(k); ok {
		return a.post, a.err
	}
	q.posts = append(q.posts, c)
	q.postKeys = append(q.postKeys, k)
	return assumedValid.post, nil
}

// Nonce implements atx.Proofs.
func (q *deferredProofs) Nonce(c post.NonceClaim) (bool, error) {
	k := nonceKey(&c)
	if a, ok := q.known(k); ok {
		return a.post.Valid, a.err
	}
	q.nonces = append(q.nonces, c)
	q.nonceKeys = append(q.nonceKeys, k)
	return true, nil
}

func (q *deferredProofs) known(k key) (checkResult, bool) {
	if a, ok := q.results[k]; ok {
		return a, true
	}
	return q.memo.Get(k)
}

// reset clears the list before the batch is validated again.
func (q *deferredProofs) reset() {
	q.posts = q.posts[:0]
	q.postKeys = q.postKeys[:0]
	q.nonces = q.nonces[:0]
	q.nonceKeys = q.nonceKeys[:0]
}

// memo caches the results of verifications, so that an ATX that is redelivered with its
// dependencies is not verified again.
type memo = cache.LRU[key, checkResult]
