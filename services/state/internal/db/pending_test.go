package db_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
	service "github.com/smeshery/smeshery/services/state"
	"github.com/smeshery/smeshery/services/state/internal/db"
)

func TestWaiting_KnowsThePrincipalAndTheBlockOfAnUnverifiedTransaction(t *testing.T) {
	const (
		insert  = "INSERT INTO transactions (id, raw, received) VALUES ($1, $2, 0)"
		include = "INSERT INTO block_transactions VALUES ($1, 1, '')"
		marked  = "SELECT id FROM waiting WHERE in_block AND principal = $1"
	)
	ctx := t.Context()
	d := storetest.Open(t, storetest.URL(t, service.Schema()), "state")
	var wallet vm.WalletArgs
	raw := vm.SelfSpawn(vm.Wallet, &wallet, vm.Payload{GasPrice: 1})
	loose, included := wire.TransactionID{1}, wire.TransactionID{2}
	require.NoError(t, store.Exec(ctx, d, insert, loose, raw))
	require.NoError(t, store.Exec(ctx, d, insert, included, raw))
	require.NoError(t, store.Exec(ctx, d, include, included))

	surplus, err := db.SurplusTransactions(ctx, d, 0)
	require.NoError(t, err)
	require.Equal(t, []wire.TransactionID{loose}, surplus)
	found, err := store.Query[wire.TransactionID](ctx, d, marked, vm.Principal(vm.Wallet, &wallet)).All()
	require.NoError(t, err)
	require.Equal(t, []wire.TransactionID{included}, found)
}
