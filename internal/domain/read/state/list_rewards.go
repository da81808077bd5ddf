package state

import (
	"context"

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

// CountRewards counts the rewards of a coinbase, up to and including a layer.
func CountRewards(ctx context.Context, q store.Querier, coinbase []byte, to wire.LayerID) (int64, error) {
	return countedList{rewardsOfCoinbase, string(coinbase)}.countUpTo(ctx, q, to)
}

// ListRewards lists rewards by layer, coinbase and identity. An offset needs several queries: run
// it in a repeatable-read transaction.
func ListRewards(ctx context.Context, q store.Querier, f RewardFilter, p Page) (_ []wire.Reward, err error) {
	sql := statement("list_rewards_asc")
	if p.Descending {
		sql = statement("list_rewards_desc")
	}
	if list, ok := f.countedList(); ok {
		if p.Offset, err = list.seek(ctx, q, &f.Layers, p); err != nil {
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

// countedList returns the list that has exactly the filter's rewards, if there is one.
func (f *RewardFilter) countedList() (countedList, bool) {
	switch {
	case f.After != nil, f.Node != nil && f.Coinbase != nil:
		return countedList{}, false
	case f.Node != nil:
		return countedList{rewardsOfIdentity, string(f.Node)}, true
	case f.Coinbase != nil:
		return countedList{rewardsOfCoinbase, string(f.Coinbase)}, true
	}
	return countedList{name: allRewards}, true
}
