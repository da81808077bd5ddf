package state

import (
	"context"
	"iter"
	"math"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Latest selects the newest versions, instead of the versions at a layer.
const Latest = wire.LayerID(math.MaxUint32)

// AccountsAt reads the versions of accounts at a layer, or at Latest, in any order. Accounts that do
// not exist are omitted.
func AccountsAt(
	ctx context.Context, q store.Querier, addresses []wire.Address, layer wire.LayerID,
) ([]wire.Account, error) {
	return accounts(ctx, q, len(addresses), statement("accounts_at"), addresses, layer)
}

// AllAccountsAt reads the versions of all accounts at a layer, ascending by address, up to a limit.
func AllAccountsAt(ctx context.Context, q store.Querier, layer wire.LayerID, limit int) ([]wire.Account, error) {
	return accounts(ctx, q, 0, statement("all_accounts_at"), layer, limit)
}

// AccountVersions reads the versions of accounts that the layers from to to, both included, have
// written, ascending by layer and address.
func AccountVersions(ctx context.Context, q store.Querier, from, to wire.LayerID) ([]wire.Account, error) {
	return accounts(ctx, q, 0, statement("account_versions"), from, to)
}

// accounts reads the rows of a query for accounts, of which size are expected.
func accounts(ctx context.Context, q store.Querier, size int, sql string, args ...any) ([]wire.Account, error) {
	out := make([]wire.Account, 0, size)
	templates := make(map[wire.Address]*wire.Address, 4)
	var template pgtype.DriverBytes
	err := store.Query[wire.Account](ctx, q, sql, args...).IntoNamed(func(a *wire.Account) store.Columns {
		columns := accountColumns(a)
		columns["template"] = &template
		return columns
	}).Each(func(a wire.Account) {
		if template != nil {
			a.TemplateAddress = shared(templates, wire.Address(template))
		}
		if len(a.State) == 0 {
			a.State = nil
		}
		out = append(out, a)
	})
	return out, err
}

// shared returns the same copy of a template address for all accounts, to save memory.
func shared(seen map[wire.Address]*wire.Address, template wire.Address) *wire.Address {
	if p := seen[template]; p != nil {
		return p
	}
	seen[template] = &template
	return &template
}

// CheckpointVersions reads the versions of all accounts up to a layer, ascending by address and layer,
// row by row.
func CheckpointVersions(ctx context.Context, q store.Querier, layer wire.LayerID) iter.Seq2[wire.Account, error] {
	return store.Query[wire.Account](ctx, q, statement("checkpoint_versions"), layer).IntoNamed(accountColumns).Stream()
}

func accountColumns(a *wire.Account) store.Columns {
	return store.Columns{
		"address":    &a.Address,
		"layer":      &a.Layer,
		"balance":    &a.Balance,
		"next_nonce": &a.NextNonce,
		"template":   &a.TemplateAddress,
		"state":      &a.State,
	}
}
