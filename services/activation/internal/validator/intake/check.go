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
	pending := arrange(entries, in.rules.Params.Golden)
	for _, e := range pending {
		e.signed = true
		e.msg.SetSignature(true)
	}
	view, err := in.load(ctx, in.db, pending)
	if err != nil {
		return nil, err
	}
	_, err = in.validate(view, pending, current, func(q *deferredProofs) (bool, error) {
		q.unsigned = true
		for i := range q.posts {
			q.posts[i].All = true // the result is cached for the subset, so Handle verifies nothing again
		}
		return in.resolve(ctx, verifying.Local, q)
	})
	return outcomesOf(entries), err
}
