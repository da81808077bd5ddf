package state

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// RewardsBetween reads the rewards of the layers from to to, both included, ascending by layer and
// identity.
func RewardsBetween(ctx context.Context, q store.Querier, from, to wire.LayerID) ([]wire.Reward, error) {
	return rewards(ctx, q, statement("rewards_between"), from, to)
}

func rewards(ctx context.Context, q store.Querier, sql string, args ...any) ([]wire.Reward, error) {
	return store.Query[wire.Reward](ctx, q, sql, args...).Into(func(r *wire.Reward) []any {
		return []any{&r.Layer, &r.TotalReward, &r.LayerReward, &r.Coinbase, &r.SmesherID}
	}).All()
}
