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
	return store.Query[wire.Reward](ctx, q, sql, args...).IntoNamed(func(r *wire.Reward) store.Columns {
		return store.Columns{
			"layer":        &r.Layer,
			"total_reward": &r.TotalReward,
			"layer_reward": &r.LayerReward,
			"coinbase":     &r.Coinbase,
			"node_id":      &r.SmesherID,
		}
	}).All()
}

// Earning is a sum of rewards in smidge.
type Earning struct {
	Node     wire.NodeID
	Coinbase wire.Address
	Amount   uint64
}

// LocalEarnings reads what the local identities earned in some layers, by identity and coinbase.
func LocalEarnings(ctx context.Context, q store.Querier, layers Range) ([]Earning, error) {
	return store.Query[Earning](ctx, q, statement("local_earnings"), layers.From, layers.To).All()
}

// LastRewards reads layer and total of the last reward of each local identity, in any order.
func LastRewards(ctx context.Context, q store.Querier) ([]wire.Reward, error) {
	return store.Query[wire.Reward](ctx, q, statement("last_rewards")).Into(func(r *wire.Reward) []any {
		return []any{&r.SmesherID, &r.Layer, &r.TotalReward}
	}).All()
}

// Earned returns the sum of an identity's rewards in some layers, in smidge.
func Earned(ctx context.Context, q store.Querier, id wire.NodeID, layers Range) (uint64, error) {
	return store.Query[uint64](ctx, q, statement("earned"), id, layers.From, layers.To).One()
}
