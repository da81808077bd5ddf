package state

import (
	"context"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// exportedRewards is the most rewards in a page of an export.
	exportedRewards = 2000
	// exportedLayers is for how many layers one query reads the rewards of many identities. Each query visits the index
	// once for each identity, and its result must fit into memory.
	exportedLayers = 1024
)

// ExportRewards passes all rewards that match a filter to send, page by page, in the order of ListRewards. No query is
// open while send runs, so a slow reader holds no connection. The last page may be empty.
func ExportRewards(ctx context.Context, q store.Querier, f RewardFilter, send func([]wire.Reward) error) error {
	for {
		page, err := ListRewards(ctx, q, f, Page{Limit: exportedRewards})
		if err != nil {
			return err
		}
		if err := send(page); err != nil || len(page) < exportedRewards {
			return err
		}
		f.After = &page[len(page)-1]
		f.Layers.From = f.After.Layer
	}
}

// ExportRewardsOf is ExportRewards for the rewards of some identities. It also visits layers without rewards, so the
// range should end with the last applied layer.
func ExportRewardsOf(
	ctx context.Context, q store.Querier, ids []wire.NodeID, layers Range, send func([]wire.Reward) error,
) error {
	rawIDs := slicesx.Map(ids, func(id *wire.NodeID) []byte { return id[:] })
	last := int64(layers.To)
	for from := int64(layers.From); from <= last; from += exportedLayers {
		to := min(from+exportedLayers-1, last)
		found, err := rewards(ctx, q, statement("rewards_of_identities"), rawIDs, from, to)
		if err != nil {
			return err
		}
		for page := range slices.Chunk(found, exportedRewards) {
			if err := send(page); err != nil {
				return err
			}
		}
	}
	return nil
}

// LocalIdentities reads the ids of all identities that the node has or had.
func LocalIdentities(ctx context.Context, q store.Querier) ([]wire.NodeID, error) {
	return store.Query[wire.NodeID](ctx, q, statement("local_identities")).All()
}
