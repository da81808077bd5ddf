package smeshing

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

// previous returns the identity's last ATX, or nil. It fails while the signing record ends with one that is not
// stored, because the guard signs no ATX with another predecessor.
func (s *progressStore) previous(ctx context.Context) (*atx.Row, error) {
	record, err := guard.Stored(ctx, s.deps.DB, s.id)
	if err != nil {
		return nil, err
	}
	last, err := s.lastATX(ctx)
	if err != nil {
		return nil, err
	}
	epoch, signed := record.LastATX()
	if signed && epoch >= epochOf(last) && !record.EndsWith(s.prefix[:], linkOf(last)) {
		return nil, fmt.Errorf("%w: it is of epoch %d, and an ATX on an older one would cancel the identity",
			errAwaited, epoch)
	}
	return last, nil
}

func linkOf(a *atx.Row) signing.Link {
	if a == nil {
		return signing.Link{}
	}
	return signing.Link{Publish: a.PublishEpoch, ID: a.ID}
}

// checkPrevious fails if a challenge does not build on the identity's last ATX. The peers must have listed their ATXs.
func (w *worker) checkPrevious(ctx context.Context, c *challenge) error {
	return w.inTurn(ctx, "previous ATX", func(ctx context.Context) error {
		last, err := w.stored.previous(ctx)
		if err == nil && c.previous() != linkOf(last).ID {
			return fmt.Errorf("%w: the challenge does not build on the identity's last ATX", errPermanent)
		}
		return err
	})
}

// watchPrevious calls checkPrevious once the peers have listed their ATXs. Without that, a useless challenge would be
// noticed only after its PoET round.
func (w *worker) watchPrevious(ctx context.Context, c *challenge) error {
	for !w.deps.Listed() {
		if err := w.deps.Clock.Sleep(ctx, w.now().Add(pollInterval)); err != nil {
			return err
		}
	}
	return w.checkPrevious(ctx, c)
}

func (s *progressStore) lastATX(ctx context.Context) (*atx.Row, error) {
	return store.Query[atx.Row](ctx, s.deps.DB, statement("last_atx"), s.id).Into(func(r *atx.Row) []any {
		return []any{&r.NodeID, &r.ID, &r.PublishEpoch, &r.BaseHeight, &r.Ticks, &r.Sequence, &r.VRFNonce}
	}).OrNil()
}

func epochOf(prev *atx.Row) wire.EpochID {
	if prev == nil {
		return 0
	}
	return prev.PublishEpoch
}
