package system

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// The coinbase's account is spawned and sends coins to another one. Balances must be exact.
func TestWallet_SpawnAndSend(t *testing.T) {
	needs.Suite(t)
	s := harness.NewStandalone(t, "--identities", "3")
	w := newWallets(t)
	harness.RequireRefusal(t, w.create, "already exists")
	s.Start()
	w.data, w.api = s.Dir, s.Public
	names := checkIdentities(t, s)

	s.Reach(harness.QuickFirst + 1)
	require.Eventually(t, func() bool { return len(s.Rewards(harness.QuickFirst, harness.QuickFirst+50)) > 0 },
		time.Minute, 100*time.Millisecond)
	payer := strings.TrimSpace(harness.Stdout(t, "wallet", "address", "--data-dir", s.Dir))
	payee := strings.TrimSpace(harness.Stdout(t, "wallet", "address", "--file", w.file, "--password-file", w.password,
		"--account", "1", "--hrp", "standalone"))
	require.NotEqual(t, payer, payee)
	harness.RequireRefusal(t, []string{"wallet", "send", payee, "1smidge", "--data-dir", s.Dir, "--api", w.api},
		"spawn the account first")

	const amount, price = 1_234_567_891, 3
	spawn := w.transact("spawn")
	send := w.transact("send", payee, strconv.Itoa(amount)+"smidge", "--gas-price", strconv.Itoa(price))
	spawned, sent := transactionOf(t, s, spawn), transactionOf(t, s, send)
	spawned.check(t, s, payer, 1)
	sent.check(t, s, payer, price)
	require.Equal(t, "TRANSACTION_TYPE_SINGLE_SIG_SPAWN", spawned.Tx.Type)
	require.Equal(t, harness.Number(amount), sent.Tx.Contents.Send.Amount)
	require.Equal(t, payee, sent.Tx.Contents.Send.Destination)
	require.Contains(t, sent.Result.Addresses, payee)
	require.Less(t, spawned.Result.Layer, sent.Result.Layer)

	checkBalance(t, s, payer, &spawned, &sent, amount)
	require.Equal(t, harness.Number(amount), s.Account(payee).Current.Balance)
	require.Regexp(t, payee+` +1\.234567891 SMH +1\.234567891 SMH +no`,
		harness.Stdout(t, "wallet", "balance", payee, "--api", w.api))
	require.Regexp(t, payer+` .* yes`, harness.Stdout(t, "wallet", "balance", "--data-dir", s.Dir, "--api", w.api))
	harness.RequireRefusal(t, []string{"wallet", "spawn", "--data-dir", s.Dir, "--api", w.api}, "already spawned")
	harness.RequireRefusal(t, []string{"wallet", "send", payee, "1000000000SMH", "--data-dir", s.Dir, "--api", w.api},
		"the account has")

	require.Eventually(t, func() bool {
		earners := make(map[string]bool)
		for _, r := range s.Rewards(0, s.Status().Current) {
			earners[string(r.Smesher)] = true
		}
		return len(earners) == len(names)
	}, time.Minute, 200*time.Millisecond, "an identity whose first proof was slow begins an epoch later")
	checkRewardExport(t, s)
	checkExport(t, s, names[1])
}

// checkRewardExport compares the CSV of some layers with the rewards that Spacemesh's API lists.
func checkRewardExport(t *testing.T, s *harness.Node) {
	t.Helper()
	last := s.Status().Applied
	operator := pb.NewNodeServiceClient(s.Operator())
	require.Eventually(t, func() bool {
		now, err := operator.GetStatus(t.Context(), new(pb.GetStatusRequest))
		return err == nil && now.FinalLayer >= last
	}, time.Minute, 200*time.Millisecond, "only final layers are exported")
	text := harness.Stdout(t, "reward", "export", "--to", fmt.Sprint("layer:", last), "--data-dir", s.Dir)
	paid := s.Rewards(0, last)
	require.Equal(t, len(paid), strings.Count(text, "\n")-1)
	for _, r := range paid {
		amount := strings.TrimSuffix(rewards.Coins(uint64(r.Total)), " SMH")
		require.Regexp(t, fmt.Sprintf(`Z,%d,\d+,%x,%s,%s,`, r.Layer, r.Smesher, r.Coinbase, amount), text)
	}
}

// checkExport exports an identity of a running node, and imports it into the stopped one. In between nothing is
// signed for it, and the others are not affected.
func checkExport(t *testing.T, s *harness.Node, name string) {
	t.Helper()
	dir := t.TempDir()
	export := func(file string) []string {
		return []string{"identity", "export", name, filepath.Join(dir, file), "--data-dir", s.Dir}
	}
	harness.Stdout(t, export("first.json")...)
	before := readRecords(t, filepath.Join(dir, "first.json"))
	require.True(t, before.signed("ballot"))
	require.True(t, before.signed("atx"))
	harness.RequireRefusal(t, export("first.json"), "file exists")
	began := s.Status().Current
	require.Eventually(t, func() bool {
		for _, r := range s.Rewards(began+1, began+100) {
			require.NotEqual(t, before.Identity, hex.EncodeToString(r.Smesher), "layer %d", r.Layer)
			return true
		}
		return false
	}, 2*time.Minute, 200*time.Millisecond)
	harness.Stdout(t, export("second.json")...)
	require.Equal(t, before.Signed, readRecords(t, filepath.Join(dir, "second.json")).Signed)
	harness.RequireRefusal(t,
		[]string{"identity", "import", filepath.Join(dir, "first.json"), "--yes", "--data-dir", s.Dir},
		"stop the node first")
	require.Less(t, s.Interrupt(), 5*time.Second)
	for range 2 {
		require.Contains(t,
			harness.Stdout(t, "identity", "import", filepath.Join(dir, "first.json"), "--yes", "--data-dir", s.Dir),
			before.Identity)
	}
	harness.RequireRefusal(t, export("third.json"), "it is listening")
}

// records is a file of identity export.
type records struct {
	Identity string           `json:"identity"`
	Signed   []map[string]any `json:"signed"`
}

func (r *records) signed(kind string) bool {
	for _, slot := range r.Signed {
		if slot["kind"] == kind {
			return true
		}
	}
	return false
}

func readRecords(t *testing.T, path string) (r records) {
	t.Helper()
	raw, err := os.ReadFile(path)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(raw, &r))
	return r
}

// checkIdentities lists the identities of a running node.
func checkIdentities(t *testing.T, s *harness.Node) (names []string) {
	t.Helper()
	var list struct{ Identities []struct{ Name, ID string } }
	raw := harness.Stdout(t, "identity", "list", "--json", "--data-dir", s.Dir)
	require.NoError(t, json.Unmarshal([]byte(raw), &list))
	require.Len(t, list.Identities, 3)
	text := harness.Stdout(t, "identity", "list", "--data-dir", s.Dir)
	for _, k := range list.Identities {
		require.Contains(t, text, k.ID[:10])
		require.Contains(t, harness.Stdout(t, "identity", "info", k.Name, "--data-dir", s.Dir), k.ID)
		names = append(names, k.Name)
	}
	return names
}

// wallets are the wallet of the data directory and another one, with a password.
type wallets struct {
	t              *testing.T
	file, password string
	create         []string // the command that made the second one
	data, api      string   // of the network
}

func newWallets(t *testing.T) *wallets {
	t.Helper()
	dir := t.TempDir()
	w := &wallets{t: t, file: filepath.Join(dir, "other.json"), password: filepath.Join(dir, "password")}
	require.NoError(t, os.WriteFile(w.password, []byte("correct horse\n"), 0o600))
	w.create = []string{"wallet", "create", "2", "--file", w.file, "--password-file", w.password}
	out, err := harness.Command(t, w.create...).CombinedOutput()
	require.NoError(t, err, "%s", out)
	st, err := os.Stat(w.file)
	require.NoError(t, err)
	require.Equal(t, os.FileMode(0o600), st.Mode().Perm())
	return w
}

var transacted = regexp.MustCompile(
	`(?m)^fee +at most 0\.\d+ SMH, .*\ntransaction ([0-9a-f]{64})\nexecuted in layer \d+, fee 0\.\d+ SMH\n$`)

// transact sends a transaction of the coinbase's account and waits until it is executed.
func (w *wallets) transact(args ...string) []byte {
	w.t.Helper()
	args = append(append([]string{"wallet"}, args...), "--wait", "--timeout", "1m", "--data-dir", w.data,
		"--api", w.api)
	out, err := harness.Command(w.t, args...).CombinedOutput()
	require.NoError(w.t, err, "%v: %s", args, out)
	m := transacted.FindSubmatch(out)
	require.NotNil(w.t, m, "%s", out)
	id, err := hex.DecodeString(string(m[1]))
	require.NoError(w.t, err)
	return id
}

// transaction is one as TransactionService lists it.
type transaction struct {
	Tx struct {
		ID        []byte         `json:"id"`
		Principal string         `json:"principal"`
		MaxGas    harness.Number `json:"maxGas"`
		GasPrice  harness.Number `json:"gasPrice"`
		Type      string         `json:"type"`
		Contents  struct {
			Send struct {
				Destination string         `json:"destination"`
				Amount      harness.Number `json:"amount"`
			} `json:"send"`
		} `json:"contents"`
	} `json:"tx"`
	State  string `json:"txState"`
	Result struct {
		Status    string         `json:"status"`
		Gas       harness.Number `json:"gasConsumed"`
		Fee       harness.Number `json:"fee"`
		Block     []byte         `json:"block"`
		Layer     uint32         `json:"layer"`
		Addresses []string       `json:"touchedAddresses"`
	} `json:"txResult"`
}

func transactionOf(t *testing.T, s *harness.Node, id []byte) transaction {
	t.Helper()
	var list struct{ Transactions []transaction }
	s.Ask("TransactionService/List", map[string]any{
		"txid": [][]byte{id}, "includeState": true, "includeResult": true, "limit": 1,
	}, &list)
	require.Len(t, list.Transactions, 1)
	require.Equal(t, id, list.Transactions[0].Tx.ID)
	return list.Transactions[0]
}

// check requires that it was executed in the block of its layer, which lists it.
func (x *transaction) check(t *testing.T, s *harness.Node, principal string, price uint64) {
	t.Helper()
	require.Equal(t, "TRANSACTION_STATE_PROCESSED", x.State)
	require.Equal(t, "TRANSACTION_STATUS_SUCCESS", x.Result.Status)
	require.Equal(t, principal, x.Tx.Principal)
	require.Equal(t, harness.Number(price), x.Tx.GasPrice)
	require.NotZero(t, x.Result.Gas)
	require.LessOrEqual(t, x.Result.Gas, x.Tx.MaxGas)
	require.Equal(t, x.Result.Gas*harness.Number(price), x.Result.Fee)
	require.Contains(t, x.Result.Addresses, principal)
	in := s.Layers(x.Result.Layer, x.Result.Layer)
	require.Len(t, in, 1)
	require.True(t, in[0].HasBlock())
	require.Equal(t, in[0].Block.ID, x.Result.Block)
	var list struct{ Transactions []transaction }
	s.Ask("TransactionService/List", map[string]any{
		"startLayer": x.Result.Layer, "endLayer": x.Result.Layer, "includeResult": true, "limit": 100,
	}, &list)
	require.Len(t, list.Transactions, 1)
	require.Equal(t, x.Tx.ID, list.Transactions[0].Tx.ID)
	// The fee is part of the layer's rewards, except for rounding.
	paid, count := uint64(0), uint64(0)
	for _, r := range s.Rewards(x.Result.Layer, x.Result.Layer) {
		paid += uint64(r.Total)
		count++
	}
	all := rewards.NewSchedule().Subsidy(x.Result.Layer-harness.QuickFirst+1) + uint64(x.Result.Fee)
	require.LessOrEqual(t, paid, all)
	require.Less(t, all-paid, count)
}

// checkBalance compares the coinbase's balance with its rewards and payments up to the layer of
// its last change.
func checkBalance(t *testing.T, s *harness.Node, address string, spawned, sent *transaction, amount harness.Number) {
	t.Helper()
	a := s.Account(address)
	require.GreaterOrEqual(t, a.Current.Layer, sent.Result.Layer)
	var earned harness.Number
	for _, r := range s.Rewards(0, a.Current.Layer) {
		require.Equal(t, address, r.Coinbase)
		earned += r.Total
	}
	require.Equal(t, harness.Number(2), a.Current.Counter)
	require.Equal(t, fmt.Sprint(earned-spawned.Result.Fee-sent.Result.Fee-amount), fmt.Sprint(a.Current.Balance))
}
