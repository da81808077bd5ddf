package apigateway_test

import (
	"encoding/csv"
	"encoding/hex"
	"math/big"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/wire"
)

// The seed has balances from the genesis, failed transactions and the drain of a vault.
func TestConsole_ExportsAddUpToEachBalance(t *testing.T) {
	t.Parallel()
	v, ctx := visit(t, nil, settings.Console{Auth: "forwarded"}), t.Context()
	db := seedtest.Reader(t, v.URL)
	accounts, err := state.AllAccountsAt(ctx, db, state.Latest, 1000)
	require.NoError(t, err)
	seen := make(map[string]bool)
	for _, account := range accounts {
		text := address.Text(v.Seed.Network().HRP, account.Address)
		resp, body := v.send("GET /transactions.csv?account=" + text)
		require.Contains(t, resp.Header.Get("Content-Disposition"), `filename="transactions-`+text)
		rows, err := csv.NewReader(strings.NewReader(body)).ReadAll()
		require.NoError(t, err)
		sum := new(big.Rat)
		for i, row := range rows[1:] {
			change, ok := new(big.Rat).SetString(row[11])
			require.True(t, ok, row)
			sum.Add(sum, change)
			seen[row[3]], seen[row[4]] = true, true
			if row[5] != text {
				require.Equal(t, "0", row[8], "the fee of another account")
			}
			if before := rows[i]; before[1] == row[1] {
				seen["shared layer"] = true
				require.Less(t, positionInBlock(t, db, before), positionInBlock(t, db, row))
			}
		}
		paid, err := state.ListRewards(ctx, db,
			state.RewardFilter{Layers: state.Everything(), Coinbase: account.Address[:]}, state.Page{Limit: 10_000})
		require.NoError(t, err)
		for _, reward := range paid {
			sum.Add(sum, big.NewRat(int64(reward.TotalReward), rewards.SMH))
		}
		require.Equal(t, big.NewRat(int64(account.Balance), rewards.SMH).FloatString(9), sum.FloatString(9), body)
	}
	for _, kind := range []string{"opening balance", "failed", "drain vault", "shared layer"} {
		require.True(t, seen[kind], "%s is not among %v", kind, seen)
	}
}

func positionInBlock(t *testing.T, db *store.DB, row []string) int {
	var body []byte
	var block wire.Block
	id, err := hex.DecodeString(row[2])
	require.NoError(t, err)
	require.NoError(t, db.QueryRow(t.Context(),
		"SELECT blob FROM state.results AS r JOIN state.blocks AS b ON b.id = r.block WHERE r.id = $1", id).Scan(&body))
	require.NoError(t, codec.Decode(body, &block))
	return slices.Index(block.TxIDs, wire.TransactionID(id))
}
