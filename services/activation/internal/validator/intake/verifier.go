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
	// Nonces has a result for each claim, unless it fails.
	Nonces(claims []post.NonceClaim) ([]bool, error)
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

// Nonces verifies VRF nonces on the calling goroutine.
func (c CPU) Nonces(claims []post.NonceClaim) ([]bool, error) { return c.rules().Nonces(claims) }

func (c CPU) rules() atx.PostVerifier { return atx.PostVerifier{Verifier: c.Verifier, Seed: c.Seed} }

// priorityOf returns the priority of the most urgent entry.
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

// verifyDeferred verifies the deferred proofs, and reports whether all are valid.
func (in *Intake) verifyDeferred(
	ctx context.Context, priority verifying.Priority, deferred *deferredProofs,
) (bool, error) {
	start := time.Now()
	posts := in.verifyPosts(ctx, priority, deferred)
	postsDone := time.Now()
	in.metrics.Waited(metrics.Post, postsDone.Sub(start))
	nonces := make([]checkResult, len(deferred.nonces))
	if err := parallel.Spread(ctx, len(deferred.nonces), verifying.MaxBatch, func(from, to int) {
		copy(nonces[from:to], in.verifyNonces(deferred.nonces[from:to]))
	}); err != nil {
		return false, err
	}
	in.metrics.Waited(metrics.VRFNonce, time.Since(postsDone))
	postsValid := deferred.cacheResults(deferred.postKeys, posts)
	noncesValid := deferred.cacheResults(deferred.nonceKeys, nonces)
	return postsValid && noncesValid, nil
}

func (in *Intake) verifyPosts(ctx context.Context, priority verifying.Priority, q *deferredProofs) []checkResult {
	checks := q.posts
	if in.skipPosts && !q.unsigned {
		return slices.Repeat([]checkResult{assumedValid}, len(checks))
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

func (in *Intake) verifyNonces(claims []post.NonceClaim) []checkResult {
	start := time.Now()
	valid, err := in.verifier.Nonces(claims)
	in.metrics.Verified(metrics.VRFNonce, len(claims), time.Since(start))
	if err != nil {
		return slices.Repeat([]checkResult{{err: err}}, len(claims))
	}
	results := make([]checkResult, len(claims))
	for i := range results {
		results[i].post.Valid = valid[i]
	}
	return results
}

// cacheResults caches results, and reports whether all are valid.
func (q *deferredProofs) cacheResults(keys []key, results []checkResult) bool {
	allValid := true
	for i, result := range results {
		q.results[keys[i]] = result
		if result.err == nil { // an internal error is not cached beyond the batch
			q.memo.Add(keys[i], result)
		}
		allValid = allValid && result.err == nil && result.post.Valid
	}
	return allValid
}
