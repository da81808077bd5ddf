package system

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// The payer and the node are killed at random, and each run gets the rows in another order and another file. Then
// it pays the statement of the rewards from that time.
func TestWallet_PaysEachRowOnceThroughKills(t *testing.T) {
	needs.Suite(t)
	const rows, kills = 2000, 9
	s := harness.NewStandalone(t, "--identities", "3")
	s.Args[slices.Index(s.Args, "--grpc-public-listener")+1] = porttest.Reserve(t)
	s.Start()
	s.Reach(harness.QuickFirst + 1)
	require.Eventually(t, func() bool { return len(s.Rewards(harness.QuickFirst, harness.QuickFirst+50)) > 0 },
		time.Minute, 100*time.Millisecond)
	(&wallets{t: t, data: s.Dir, api: s.Public}).transact("spawn")
	farm := tagCustomers(t, s)

	owed := make(map[string]harness.Number)
	var lines []string
	for i := range rows {
		to := address.Text("standalone", wire.Address{22: byte(i >> 8), 23: byte(i)})
		owed[to] = harness.Number(1_000_000 + i)
		lines = append(lines, fmt.Sprintf("%s;0,00%d", to, owed[to]))
	}
	random := rand.New(rand.NewPCG(1, 2))
	journal := filepath.Join(t.TempDir(), "journal")
	pay := func(flags ...string) []string {
		random.Shuffle(rows, func(i, j int) { lines[i], lines[j] = lines[j], lines[i] })
		file := filepath.Join(t.TempDir(), "payouts.csv")
		require.NoError(t, os.WriteFile(file, []byte("address;amount_smh\n"+strings.Join(lines, "\n")), 0o600))
		return append([]string{
			"wallet", "pay", file, "--batch", "first", "--file", filepath.Join(s.Dir, "wallet.json"),
			"--journal", journal, "--api", s.Public, "--timeout", "3m",
		}, flags...)
	}
	require.Contains(t, harness.Stdout(t, pay("--dry-run")...), "2,000, of which 2,000 are due\ntotal    2.001999 SMH")
	harness.RequireRefusal(t, pay("--api=", "--data-dir", s.Dir), "--yes") // through the socket
	require.NoDirExists(t, journal)

	for round := range kills {
		payer := harness.Start(t, harness.Command(t, pay("--yes")...))
		<-time.After(time.Duration(random.IntN(4000)) * time.Millisecond)
		if round%3 == 2 {
			s.Kill()
			s.Start()
			s.AwaitRecovery()
		}
		_ = payer.Kill() // it has ended by itself if the node was down at its start
	}

	var report struct {
		Rows []struct {
			State string
			Layer uint32
		}
	}
	require.NoError(t, json.Unmarshal([]byte(harness.Stdout(t, pay("--yes", "--json")...)), &report))
	require.Len(t, report.Rows, rows)
	for _, row := range report.Rows {
		require.Equal(t, "final", row.State)
		require.Greater(t, row.Layer, uint32(harness.QuickFirst))
	}
	require.Contains(t, harness.Stdout(t, pay()...), "2,000 rows are final")

	require.NoError(t, os.RemoveAll(journal))
	harness.RequireRefusal(t, pay("--yes"), "nonces that are not in the journal")
	require.Contains(t, harness.Stdout(t, pay("--first-nonce", "1")...), "2,000 rows are final")
	for to, amount := range owed {
		require.Equal(t, amount, s.Account(to).Current.Balance, to)
	}

	farm.payStatement(func(file string) {
		harness.Stdout(t, "wallet", "pay", file, "--batch", "statement", "--file", filepath.Join(s.Dir, "wallet.json"),
			"--journal", journal, "--first-nonce", fmt.Sprint(1+rows), "--api", s.Public, "--timeout", "3m", "--yes")
	})
}
