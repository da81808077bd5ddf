package consensus

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

var preparedSetSQL = statement("prepared_set")

// PreparedSet reads the active set that this node has prepared for an epoch; false if there is none.
func PreparedSet(ctx context.Context, q store.Querier, epoch wire.EpochID) ([]wire.ATXID, bool, error) {
	var blob []byte
	err := q.QueryRow(ctx, preparedSetSQL, int64(epoch)).Scan(&blob)
	if store.NotFound(err) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, fmt.Errorf("read active set of epoch %d: %w", epoch, err)
	}
	var set wire.EpochActiveSet
	if err := codec.Decode(blob, &set); err != nil {
		return nil, false, fmt.Errorf("read active set of epoch %d: %w", epoch, err)
	}
	return set.Set, true, nil
}
