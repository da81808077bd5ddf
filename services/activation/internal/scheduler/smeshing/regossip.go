package smeshing

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/pkg/wire"
)

// shares is how many parts an interval of regossip has. In each, a part of the identities
// publishes, which spreads the load.
const shares = 16

// Regossip publishes the ATXs of the current epoch again, each identity's once per interval (spec
// 04 §5.14), until ctx ends.
func (s *Smesher) Regossip(ctx context.Context) error {
	interval := s.cfg.Network.RegossipATXInterval
	if interval <= 0 {
		return nil
	}
	at := s.deps.Clock.Now().Add(interval / shares)
	for share := 0; s.deps.Clock.Sleep(ctx, at) == nil; share++ {
		if late := s.deps.Clock.Now(); late.Sub(at) > interval {
			at = late // the machine was suspended, or its clock was set
		}
		if err := s.regossip(ctx, share%shares, at); err != nil && ctx.Err() == nil {
			s.deps.Log.Warn("regossip of ATXs failed", "err", err)
		}
		at = at.Add(interval / shares)
	}
	return nil
}

func (s *Smesher) regossip(ctx context.Context, share int, now time.Time) error {
	var ids []wire.NodeID
	for id := range s.deps.Held() {
		if int(id[0])%shares == share {
			ids = append(ids, id)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	defer s.deps.NotifyOutbox()
	return store.InTx(ctx, s.deps.DB, func(tx pgx.Tx) error {
		blobs, err := store.Query[[]byte](ctx, tx, statement("epoch_blobs"), ids, int64(s.calendar.EpochAt(now))).All()
		if err != nil {
			return err
		}
		messages := make([]contract.Outgoing, len(blobs))
		for i, blob := range blobs {
			if messages[i], err = contract.GossipOut(contract.TopicATX).Outgoing(blob); err != nil {
				return err
			}
		}
		return outbox.AddTx(ctx, tx, messages...)
	})
}
