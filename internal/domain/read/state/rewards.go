package state

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SQL of rewards.
var (
	rewardsBetweenSQL = statement("rewards_between")
)

// RewardsBetween reads the rewards of the layers from to to, both included, ascending by layer and
// identity.
func RewardsBetween(ctx context.Context, q store.Querier, from, to wire.LayerID) ([]wire.Reward, error) {
	return rewards(ctx, q, rewardsBetweenSQL, int64(from), int64(to))
}

func rewards(ctx context.Context, q store.Querier, sql string, args ...any) ([]wire.Reward, error) {
	rows, err := q.Query(ctx, sql, args...)
	if err != nil {
		return nil, fmt.Errorf("read rewards: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (r wire.Reward, err error) {
		var layer, total, share int64
		var coinbase, node []byte
		if err = row.Scan(&layer, &total, &share, &coinbase, &node); err != nil {
			return r, err
		}
		return wire.Reward{
			Layer: wire.LayerID(layer), TotalReward: uint64(total), LayerReward: uint64(share),
			Coinbase: wire.Address(coinbase), SmesherID: wire.NodeID(node),
		}, nil
	})
	if err != nil {
		return nil, fmt.Errorf("read rewards: %w", err)
	}
	return out, nil
}
