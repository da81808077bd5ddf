package state

import (
	"bytes"
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/read/pagecache"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ListAccounts lists the newest versions of all accounts, descending by layer and ascending by
// address. It needs several queries: run it in a repeatable-read transaction.
func ListAccounts(ctx context.Context, q store.Querier, p Page) ([]wire.Account, error) {
	status, err := readListStatus(ctx, q)
	if err != nil {
		return nil, err
	}
	if status.lateAccounts {
		late := part[wire.Account]{
			page: func(limit, offset int64) ([]wire.Account, error) {
				return accounts(ctx, q, int(limit), statement("list_late_accounts"), pgx.QueryExecModeCacheDescribe,
					status.listed, limit, offset)
			},
			count: counted(ctx, q, statement("count_late_accounts"), status.listed),
		}
		listed := part[wire.Account]{
			page: func(limit, offset int64) ([]wire.Account, error) {
				return accountsAfter(ctx, q, &status.listed, nil, limit, offset)
			},
		}
		return joined(p.Limit, p.Offset, late, listed)
	}
	key := func(a *wire.Account) cursor { return cursor{a.Layer, bytes.Clone(a.Address[:])} }
	return pagecache.Read(p.Cursors, struct{}{}, status.version, p.Offset, key,
		func(after *cursor, skip int64) ([]wire.Account, error) {
			return accountsAfter(ctx, q, nil, after, p.Limit, skip)
		})
}

// accountsAfter lists accounts that have not changed after a layer; all if it is nil.
func accountsAfter(
	ctx context.Context, q store.Querier, unchanged *int64, after *cursor, limit, offset int64,
) ([]wire.Account, error) {
	layer, address := after.args()
	return accounts(ctx, q, int(limit), statement("list_accounts"), pgx.QueryExecModeCacheDescribe, pgx.StrictNamedArgs{
		"unchanged_after": unchanged,
		"after_layer":     layer,
		"after_address":   address,
		"limit":           limit,
		"offset":          offset,
	})
}
