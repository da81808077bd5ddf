package intake

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/validator/verifying"
)

// Trust is what VerifyChains assumes.
type Trust struct {
	// Before: ATXs that were received earlier are assumed valid; the zero time assumes none.
	Before time.Time
	// Identity: the ATXs of this identity are assumed valid.
	Identity wire.NodeID
}

// VerifyChains verifies all labels of ATXs and of those that they build on (spec 04 §11.3), and
// stores the results, so that nothing is verified twice. It returns whether each of ids is valid;
// with stopAtValid it stops at the first valid one.
func (in *Intake) VerifyChains(ctx context.Context, ids []wire.ATXID, trust Trust, stopAtValid bool) ([]bool, error) {
	view := newView(ctx, in.db, in.isLocal, len(ids))
	chain := &atx.Chain{Rules: in.rules, State: view, Proofs: &inline{in, ctx}, Trusted: trust.Identity}
	if !trust.Before.IsZero() {
		chain.AssumeBefore = trust.Before.UnixNano()
	}
	valid := make([]bool, len(ids))
	var err error
	for i, id := range ids {
		if valid[i], err = chain.Verify(id); err != nil {
			break
		}
		if valid[i] && stopAtValid {
			break
		}
	}
	// Results are stored even if ctx has ended.
	storeErr := db.MarkValidity(context.WithoutCancel(ctx), in.db, chain.Marks)
	if err = errors.Join(err, storeErr); err != nil {
		return valid, fmt.Errorf("verify chains: %w", err)
	}
	return valid, nil
}

// inline verifies proofs immediately, until its context ends.
type inline struct {
	*Intake
	ctx context.Context //nolint:containedctx // ends with its batch
}

// Post implements atx.Proofs.
func (p *inline) Post(c atx.PostCheck) (atx.PostFinding, error) {
	if err := p.ctx.Err(); err != nil {
		return atx.PostFinding{}, err
	}
	found, errs := p.verifier.Posts(p.ctx, verifying.Local, []atx.PostCheck{c})
	return found[0], errs[0]
}

// Nonce implements atx.Proofs.
func (p *inline) Nonce(c post.NonceClaim) (bool, error) {
	a := p.verifyNonces([]post.NonceClaim{c})[0]
	return a.post.Valid, a.err
}

// Posts implements atx.ChainReader, for ATXs that are stored.
func (v *View) Posts(id wire.ATXID) (posts []atx.Post, err error) {
	l := db.NewLoader()
	l.Posts([]wire.ATXID{id}, func(_ wire.ATXID, p atx.Post) { posts = append(posts, p) })
	_, err = l.Run(v.ctx, v.db)
	return posts, err
}
