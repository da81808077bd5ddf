package intake

import (
	"context"
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/services/activation/internal/metrics"
	"github.com/smeshery/smeshery/services/activation/internal/parallel"
	"github.com/smeshery/smeshery/services/activation/internal/validator/verifying"
)

// PostVerifier verifies PoST proofs and VRF nonces. It is safe for
// concurrent use. Its errors are internal ones.
type PostVerifier interface {
	Posts(ctx context.Context, priority verifying.Priority, checks []atx.PostCheck) ([]atx.PostFinding, []error)
	Nonce(claim *post.NonceClaim) (bool, error)
}

// CPU is the PostVerifier for production. It runs atx.PostVerifier with a pool.
type CPU struct {
	Verifier *post.Verifier
	Pool     *verifying.Pool
	// Seed selects which labels of others' proofs are verified.
	Seed []byte
}

// Posts verifies proofs in the pool.
func (c CPU) Posts(
	ctx context.Context, priority verifying.Priority, checks []atx.PostCheck,
) ([]atx.PostFinding, []error) {
	return c.rules().Posts(checks, func(tasks []post.Task) []error { return c.Pool.Verify(ctx, priority, tasks) })
}

// Nonce verifies a VRF nonce.
func (c CPU) Nonce(claim *post.NonceClaim) (bool, error) { return c.rules().Nonce(*claim) }

func (c CPU) rules() atx.PostVerifier { return atx.PostVerifier{Verifier: c.Verifier, Seed: c.Seed} }

// priorityOf returns that of the most urgent entry.
func priorityOf(entries []*entry) verifying.Priority {
	priority := verifying.Sync
	for _, e := range entries {
		switch {
		case e.Source.Local:
			return verifying.Local
		case !e.Source.Sync:
			priority = verifying.Gossip
		}
	}
	return priority
}

// resolve verifies the deferred proofs, and reports whether all are valid.
func (in *Intake) resolve(ctx context.Context, priority verifying.Priority, q *deferredProofs) (bool, error) {
	start := time.Now()
	posts := in.posts(ctx, priority, q)
	middle := time.Now()
	in.metrics.Waited(metrics.Post, middle.Sub(start))
	nonces := make([]checkResult, len(q.nonces))
	if err := parallel.Spread(ctx, len(q.nonces), 1, func(i, _ int) {
		nonces[i] = in.nonce(&q.nonces[i])
	}); err != nil {
		return false, err
	}
	in.metrics.Waited(metrics.VRFNonce, time.Since(middle))
	all := q.store(q.postKeys, posts)
	return q.store(q.nonceKeys, nonces) && all, nil
}

func (in *Intake) posts(ctx context.Context, priority verifying.Priority, q *deferredProofs) []checkResult {
	checks := q.posts
	if in.skipPosts && !q.unsigned {
		return slices.Repeat([]checkResult{{post: atx.PostFinding{Valid: true}}}, len(checks))
	}
	results := make([]checkResult, len(checks))
	in.metrics.PostsWaiting.Add(float64(len(checks)))
	defer in.metrics.PostsWaiting.Sub(float64(len(checks)))
	found, errs := in.verifier.Posts(ctx, priority, checks)
	for i := range results {
		results[i] = checkResult{post: found[i], err: errs[i]}
	}
	return results
}

func (in *Intake) nonce(claim *post.NonceClaim) checkResult {
	start := time.Now()
	valid, err := in.verifier.Nonce(claim)
	in.metrics.Verified(metrics.VRFNonce, 1, time.Since(start))
	return checkResult{post: atx.PostFinding{Valid: valid}, err: err}
}

// store caches results, and reports whether all are valid.
func (q *deferredProofs) store(keys []key, results []checkResult) bool {
	all := true
	for i, a := range results {
		q.results[keys[i]] = a
		if a.err == nil { // an internal error is not cached beyond the batch
			q.memo.Add(keys[i], a)
		}
		all = all && a.err == nil && a.post.Valid
	}
	return all
}
