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
	now, err := readMoment(ctx, q)
	if err != nil {
		return nil, err
	}
	if now.lateAccounts {
		return joined(p.Limit, p.Offset, part[wire.Account]{
			page: func(limit, offset int64) ([]wire.Account, error) {
				return accounts(ctx, q, int(limit), statement("list_late_accounts"), pgx.QueryExecModeCacheDescribe,
					now.listed,
					limit, offset)
			},
			count: counted(ctx, q, statement("count_late_accounts"), now.listed),
		}, part[wire.Account]{
			page: func(limit, offset int64) ([]wire.Account, error) {
				return accountsAfter(ctx, q, &now.listed, nil, limit, offset)
			},
		})
	}
	key := func(a *wire.Account) place { return place{a.Layer, bytes.Clone(a.Address[:])} }
	return pagecache.Read(p.Cursors.accounts, struct{}{}, now.version, p.Offset, key,
		func(after *place, skip int64) ([]wire.Account, error) {
			return accountsAfter(ctx, q, nil, after, p.Limit, skip)
		})
}

// accountsAfter lists accounts that have not changed after a layer; all if it is nil.
func accountsAfter(
	ctx context.Context, q store.Querier, unchanged *int64, after *place, limit, offset int64,
) ([]wire.Account, error) {
	layer, address := after.args()
	return accounts(ctx, q, int(limit), statement("list_accounts"), pgx.QueryExecModeCacheDescribe, unchanged, layer,
		address,
		limit, offset)
}
