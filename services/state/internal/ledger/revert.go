package ledger

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/state/internal/db"
)

// Revert undoes the layers above to and returns the marker of the new tip. It is no error
// if there are none.
func (l *Ledger) Revert(ctx context.Context, to wire.LayerID) (db.Layer, error) {
	return l.changeAtTip(ctx, func(tip db.Layer) (db.Layer, error) {
		if to >= tip.ID {
			return tip, nil
		}
		target, err := l.marker(ctx, to)
		if err != nil {
			return db.Layer{}, err
		}
		err = l.write(ctx, tip, func(tx pgx.Tx) error {
			if err := db.RevertTx(ctx, tx, to); err != nil {
				return err
			}
			// The id is the seq of the old tip, which can be reverted only once.
			m, err := l.event(tip.Seq, &events.LayersReverted{To: target.ID})
			if err != nil {
				return err
			}
			return outbox.AddTx(ctx, tx, m)
		})
		if err != nil {
			return db.Layer{}, err
		}
		l.cache.invalidate()
		l.tip.Store(&target)
		if err := l.hooks.Changed(ctx, to); err != nil {
			// The state is reverted; the next change reloads the mempool.
			l.tip.Store(nil)
			l.log.Warn("reloading the mempool failed", "err", err)
		}
		return target, nil
	})
}
