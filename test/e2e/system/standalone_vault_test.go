package system

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// Two of three holders spend a vault of network create. Then equal payments race. At last the network restarts from a
// checkpoint, and the vault pays exactly the rest.
func TestWallet_DrainsAVaultAndPaysAsOftenAsItSays(t *testing.T) {
	needs.Suite(t)
	dir := t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	var keys []string
	for _, holder := range []string{"ada", "bob", "eve"} {
		harness.Stdout(t, "wallet", "create", "--file", in(holder), "--password-file", os.DevNull)
		shown := harness.Stdout(t, "wallet", "show", "--file", in(holder))
		keys = append(keys, regexp.MustCompile(`[0-9a-f]{64}`).FindString(shown))
	}
	harness.Stdout(t, "network", "create", "--name", "demo", "--preset", "fastnet", "--hrp", "standalone", "--yes",
		"--out", in("net"), "--vault", "required=2,amount=100SMH,end=1,keys="+strings.Join(keys, "+"))
	raw, err := os.ReadFile(in("net/vaults.json"))
	require.NoError(t, err)
	var vaults []struct{ Address, Owner, Total string }
	require.NoError(t, json.Unmarshal(raw, &vaults))
	v := vaults[0]
	s := harness.NewStandalone(t, "--identities", "3", "-a", v.Address+"="+v.Total, "-a", v.Owner+"=1000000000")
	s.Start()
	s.Reach(harness.QuickFirst + 1)

	as := func(holder string, args ...string) []string {
		return slices.Concat([]string{"wallet"}, args, []string{"--file", in(holder), "-d", s.Dir})
	}
	bob := strings.TrimSpace(harness.Stdout(t, as("bob", "address")...))
	drain := func(holder, amount string) []string {
		return as(holder, "drain", in("net/vaults.json"), bob, amount, "--signatures", in("signatures"))
	}
	for range 2 { // a key counts once
		out, err := harness.Command(t, drain("eve", "10SMH")...).CombinedOutput()
		require.EqualError(t, err, "exit status 1", "%s", out)
		require.Contains(t, string(out), "not sent: 1 more")
	}
	harness.RequireRefusal(t, drain("ada", "11SMH"), "different recipient, amount")
	require.Equal(t, 3, strings.Count(harness.Stdout(t, drain("ada", "10SMH")...), "executed in layer"))
	harness.RequireRefusal(t, drain("ada", "10SMH"), "already been used")
	require.Contains(t, harness.Stdout(t, as("bob", "balance", "-o", "json")...), `"balance": "10000000000"`)

	harness.Stdout(t, as("bob", "spawn")...)
	ada := strings.TrimSpace(harness.Stdout(t, as("ada", "address")...))
	senders, paid := make([]*exec.Cmd, 4), 0
	for i := range senders {
		senders[i] = harness.Command(t, as("bob", "send", ada, "1smidge")...)
		require.NoError(t, senders[i].Start())
	}
	for _, sender := range senders {
		if sender.Wait() == nil {
			paid++
		}
	}
	require.Positive(t, paid)
	require.EqualValues(t, paid, s.Account(ada).Current.Balance)

	restartFromCheckpoint(t, s)
	require.NoError(t, os.Remove(in("signatures")))
	require.EqualError(t, harness.Command(t, drain("bob", "90SMH")...).Run(), "exit status 1")
	require.Equal(t, 1, strings.Count(harness.Stdout(t, drain("eve", "90SMH")...), "executed in layer"), "no spawn")
	require.Zero(t, s.Account(v.Address).Current.Balance)
}

func restartFromCheckpoint(t *testing.T, s *harness.Node) {
	t.Helper()
	file, err := harness.Checkpoint(t, v1.NewAdminServiceClient(s.Operator()), s.Status().Applied)
	require.NoError(t, err)
	restore := s.Status().Current + 1
	s.Interrupt()
	startFrom(t, s, file, restore)
	s.Reach(restore + 1)
	require.Empty(t, s.Rewards(0, restore-1), "the history is gone")
}
