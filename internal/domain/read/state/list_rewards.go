package state

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// RewardFilter filters rewards. Nil fields match all.
type RewardFilter struct {
	Layers Range
	// Coinbase and Node may have any length; a wrong length matches nothing.
	Coinbase, Node []byte
	// After is the last reward of the previous page; nil for the first page.
	After *wire.Reward
}

// CountRewards counts the rewards of a coinbase, or with nil all, up to and including a layer.
func CountRewards(ctx context.Context, q store.Querier, coinbase []byte, to wire.LayerID) (int64, error) {
	return counted(ctx, q, statement("count_rewards"), coinbase, to)()
}

// ListRewards lists rewards by layer, coinbase and identity. An offset needs several queries: run
// it in a repeatable-read transaction.
func ListRewards(ctx context.Context, q store.Querier, f RewardFilter, p Page) (_ []wire.Reward, err error) {
	sql := statement("list_rewards_asc")
	seek := f.seekForward
	if p.Descending {
		sql = statement("list_rewards_desc")
		seek = f.seekBackward
	}
	// Stored counts let an offset skip whole layers. There are none by identity: an identity has at most one reward in
	// a layer, so its list is short.
	canSeek := f.Node == nil && f.After == nil
	if p.Offset > 0 && canSeek {
		if p.Offset, err = seek(ctx, q, min(p.Offset, maxOffset)); err != nil {
			return nil, err
		}
	}
	var layer *int64
	var coinbase, node []byte
	if f.After != nil {
		layer = new(int64(f.After.Layer))
		coinbase = f.After.Coinbase[:]
		node = f.After.SmesherID[:]
	}
	return rewards(ctx, q, sql, pgx.QueryExecModeCacheDescribe, pgx.StrictNamedArgs{
		"from":           f.Layers.From,
		"to":             f.Layers.To,
		"coinbase":       f.Coinbase,
		"node":           f.Node,
		"after_layer":    layer,
		"after_coinbase": coinbase,
		"after_node":     node,
		"limit":          p.Limit,
		"offset":         p.Offset,
	})
}

// maxOffset is beyond the end of every list, and leaves room to add counts.
const maxOffset = 1 << 62

// seekForward removes first layers from the filter that an offset skips, and returns the rest of the offset.
func (f *RewardFilter) seekForward(ctx context.Context, q store.Querier, offset int64) (_ int64, err error) {
	var before int64
	if f.Layers.From > 0 {
		if before, err = CountRewards(ctx, q, f.Coinbase, f.Layers.From-1); err != nil {
			return 0, err
		}
	}
	layer, count, found, err := f.storedCount(ctx, q, statement("reward_count_below"), before+offset)
	if !found {
		return offset, err
	}
	f.Layers.From = max(f.Layers.From, layer+1)
	return offset - max(0, count-before), nil
}

// seekBackward is seekForward for a descending list.
func (f *RewardFilter) seekBackward(ctx context.Context, q store.Querier, offset int64) (int64, error) {
	all, err := CountRewards(ctx, q, f.Coinbase, f.Layers.To)
	if err != nil {
		return 0, err
	}
	layer, count, found, err := f.storedCount(ctx, q, statement("reward_count_above"), all-offset)
	if !found {
		return offset, err
	}
	f.Layers.To = min(f.Layers.To, layer)
	return offset - max(0, all-count), nil
}

// storedCount returns the stored count that is nearest to a number, with the last layer that it includes.
func (f *RewardFilter) storedCount(
	ctx context.Context, q store.Querier, sql string, near int64,
) (layer wire.LayerID, count int64, found bool, err error) {
	err = q.QueryRow(ctx, sql, f.Coinbase, near).Scan(&layer, &count)
	if err != nil && !store.NotFound(err) {
		return 0, 0, false, fmt.Errorf("read count of rewards: %w", err)
	}
	return layer, count, err == nil, nil
}
