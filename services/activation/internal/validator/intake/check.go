package intake

import (
	"context"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/validator/verifying"
)

// Check returns the outcomes that local ATXs will have once they are signed, and stores nothing. It verifies every
// label, whatever the settings are, because one invalid label in a signed ATX is malfeasance.
func (in *Intake) Check(ctx context.Context, items []Item, current wire.EpochID) ([]atx.Outcome, error) {
	entries := make([]entry, len(items))
	if err := in.decode(ctx, items, entries); err != nil {
		return nil, err
	}
	pending := dependencyOrder(entries, in.rules.Params.Golden)
	for _, e := range pending {
		e.signed = true // the missing signature counts as valid
		e.msg.SetSignature(true)
	}
	view, err := in.load(ctx, in.db, pending)
	if err != nil {
		return nil, err
	}
	_, err = in.validate(view, pending, current, func(deferred *deferredProofs) (bool, error) {
		deferred.unsigned = true // the setting SkipPosts does not apply to these proofs
		for i := range deferred.posts {
			// The cache key still says "some labels", so Handle finds the result, and verifies nothing again.
			deferred.posts[i].All = true
		}
		return in.verifyDeferred(ctx, verifying.Local, deferred)
	})
	return outcomesOf(entries), err
}
