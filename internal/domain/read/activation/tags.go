package activation

import (
	"context"

	"github.com/smeshery/smeshery/internal/domain/tags"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Tags reads the current tags of all identities that have any.
func Tags(ctx context.Context, q store.Querier) (map[wire.NodeID]tags.Set, error) {
	return store.Map[wire.NodeID, tags.Set](ctx, q, statement("current_tags"))
}

// TagKeys reads the keys of all tags that identities have ever had.
func TagKeys(ctx context.Context, q store.Querier) (map[string]bool, error) {
	return store.Set[string](ctx, q, statement("tag_keys"))
}

// TagHistories reads all changes of the tags of some identities.
func TagHistories(ctx context.Context, q store.Querier, ids []wire.NodeID) (map[wire.NodeID]tags.History, error) {
	type row struct {
		Node       wire.NodeID
		Key, Value string
		Time       int64
	}
	histories := make(map[wire.NodeID]tags.History)
	err := store.Query[row](ctx, q, statement("tag_histories"), ids).Each(func(r row) {
		histories[r.Node] = append(histories[r.Node], tags.Change{Key: r.Key, Value: r.Value, Time: r.Time})
	})
	return histories, err
}
