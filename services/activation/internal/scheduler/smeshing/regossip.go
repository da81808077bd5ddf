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

// regossipShards is the number of groups into which the identities are divided. They take turns, to spread the load.
const regossipShards = 16

// Regossip publishes the ATXs of the current epoch again until ctx ends: all at the start, and then each identity's
// once per interval (spec 04 §5.14).
func (s *Smesher) Regossip(ctx context.Context) error {
	interval := s.cfg.Network.RegossipATXInterval
	if interval <= 0 {
		return nil
	}
	pause := interval / regossipShards
	due := s.now().Add(pause)
	if err := s.regossipAll(ctx); err != nil && ctx.Err() == nil {
		s.deps.Log.Warn("regossip of ATXs failed", "err", err)
	}
	for turn := 0; s.deps.Clock.Sleep(ctx, due) == nil; turn++ {
		if now := s.now(); now.Sub(due) > interval {
			due = now // the machine was suspended, or its clock was set, so the missed turns are skipped
		}
		if err := s.regossipShard(ctx, turn%regossipShards, due); err != nil && ctx.Err() == nil {
			s.deps.Log.Warn("regossip of ATXs failed", "err", err)
		}
		due = due.Add(pause)
	}
	return nil
}

// regossipShard adds the current epoch's ATXs of the held identities in one shard to the outbox.
func (s *Smesher) regossipShard(ctx context.Context, shard int, now time.Time) error {
	var ids []wire.NodeID
	for id := range s.deps.Held() {
		if int(id[0])%regossipShards == shard {
			ids = append(ids, id)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	return s.gossipBlobs(ctx, statement("epoch_blobs"), ids, int64(s.calendar.EpochAt(now)))
}

// regossipAll adds the current epoch's ATXs of all identities to the outbox, because gossip may have ended with this
// process before a peer had them. It needs no leases, which a replica that starts does not have yet.
func (s *Smesher) regossipAll(ctx context.Context) error {
	return s.gossipBlobs(ctx, statement("all_epoch_blobs"), int64(s.calendar.EpochAt(s.now())))
}

// gossipBlobs adds the ATXs that a query returns to the outbox.
func (s *Smesher) gossipBlobs(ctx context.Context, query string, args ...any) error {
	defer s.deps.NotifyOutbox()
	return store.InTx(ctx, s.deps.DB, func(tx pgx.Tx) error {
		blobs, err := store.Query[[]byte](ctx, tx, query, args...).All()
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
