package state

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SQL for the rewards of local identities.
var (
	localEarningsSQL = statement("local_earnings")
	lastRewardsSQL   = statement("last_rewards")
	earnedSQL        = statement("earned")
)

// Earning is a sum of rewards in smidge.
type Earning struct {
	Node     wire.NodeID
	Coinbase wire.Address
	Amount   uint64
}

// LocalEarnings reads what the local identities earned in some layers, by identity and coinbase.
func LocalEarnings(ctx context.Context, q store.Querier, layers Range) ([]Earning, error) {
	return store.Collect(ctx, q, "earnings", func(e *Earning) []any {
		return []any{store.Fixed(e.Node[:]), store.Fixed(e.Coinbase[:]), store.Unsigned(&e.Amount)}
	}, localEarningsSQL, int64(layers.From), int64(layers.To))
}

// LastRewards reads layer and total of the last reward of each local identity, in any order.
func LastRewards(ctx context.Context, q store.Querier) ([]wire.Reward, error) {
	return store.Collect(ctx, q, "last rewards", func(r *wire.Reward) []any {
		return []any{store.Fixed(r.SmesherID[:]), (*uint32)(&r.Layer), store.Unsigned(&r.TotalReward)}
	}, lastRewardsSQL)
}

// Earned returns the sum of an identity's rewards in some layers, in smidge.
func Earned(ctx context.Context, q store.Querier, id wire.NodeID, layers Range) (sum uint64, err error) {
	if err := q.QueryRow(ctx, earnedSQL, id[:], int64(layers.From), int64(layers.To)).
		Scan(store.Unsigned(&sum)); err != nil {
		return 0, fmt.Errorf("read rewards of an identity: %w", err)
	}
	return sum, nil
}
