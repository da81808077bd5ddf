package system

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/checkpointtest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// TestRestored stops a network with AdminService.Recover, and restores a checkpoint that it created
// before. The checkpoint lacks the newest ATX of one identity, which must be preserved.
func TestRestored(t *testing.T) {
	needs.Suite(t)
	const identities = 3
	s := harness.NewStandalone(t, "--identities", strconv.Itoa(identities))
	s.Start()
	w := newWallets(t)
	w.data, w.api = s.Dir, s.Public
	admin := v1.NewAdminServiceClient(s.Operator())

	s.Reach(harness.QuickFirst + 1)
	payer := strings.TrimSpace(harness.Stdout(t, "wallet", "address", "--data-dir", s.Dir))
	w.transact("spawn")
	require.Eventually(t, func() bool { return len(s.SmeshersIn(2)) == identities }, time.Minute, 100*time.Millisecond)
	layer := s.Status().Applied
	file, err := harness.Checkpoint(t, admin, layer)
	require.NoError(t, err)
	_, err = harness.Checkpoint(t, admin, layer)
	require.ErrorContains(t, err, "already")
	file = withoutOne(t, file, 2)

	restore := s.Status().Current + 1
	before := accountOf(t, file, wire.LayerID(restore), payer)
	require.Equal(t, uint64(1), before.NextNonce)
	_, err = admin.Recover(t.Context(), &v1.RecoverRequest{})
	require.NoError(t, err)
	require.NoError(t, s.Wait(), "it ends with status 0")

	asked := startFrom(t, s, file, restore)
	restarted := s.Status().Current
	checkRestored(t, s, restore, payer, before)

	// All identities continue, including the one whose ATX was not in the checkpoint.
	began := 3 * uint32(harness.QuickPerEpoch)
	s.Reach(began + 1)
	require.Eventually(t, func() bool { return len(s.SmeshersIn(3)) == identities }, time.Minute, 100*time.Millisecond)
	for _, epoch := range []uint32{2, 3} {
		s.RequireOneATXEach(epoch, identities)
	}
	// The layers count from the restart, because none can have a block while the only node is down.
	blocks, last := 0, restarted+harness.QuickPerEpoch/2
	s.Reach(last)
	for _, l := range s.Layers(restore, last) {
		if l.HasBlock() {
			blocks++
		}
	}
	require.Positive(t, blocks)
	s.RequireNoneMalicious()

	// A repeat changes nothing, and does not download the file.
	require.Less(t, s.Interrupt(), 5*time.Second)
	s.Start()
	checkRestored(t, s, restore, payer, before)
	require.EqualValues(t, 1, asked.Load())
}

// startFrom starts a node from a checkpoint, and counts the requests for that file.
func startFrom(t *testing.T, s *harness.Node, file []byte, restore uint32) *atomic.Int32 {
	t.Helper()
	var asked atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, _ *http.Request) {
		asked.Add(1)
		_, _ = out.Write(file)
	}))
	t.Cleanup(server.Close)
	s.Args = append(s.Args, "--recovery-uri", server.URL+"/snapshot", "--recovery-layer", strconv.Itoa(int(restore)))
	s.Start()
	return &asked
}

// checkRestored requires the account's balance of the checkpoint plus later rewards.
func checkRestored(t *testing.T, s *harness.Node, restore uint32, address string, before wire.Account) {
	t.Helper()
	var info struct {
		Genesis uint32 `json:"effectiveGenesisLayer"`
	}
	s.Ask("NetworkService/Info", struct{}{}, &info)
	require.Equal(t, restore-1, info.Genesis)
	a := s.Account(address)
	earned := harness.Number(0)
	for _, r := range s.Rewards(0, a.Current.Layer) {
		require.GreaterOrEqual(t, r.Layer, restore)
		earned += r.Total
	}
	require.Equal(t, harness.Number(before.Balance)+earned, a.Current.Balance)
	require.Equal(t, harness.Number(before.NextNonce), a.Current.Counter)
}

// withoutOne removes an ATX of an epoch from a checkpoint.
func withoutOne(t *testing.T, file []byte, epoch int) []byte {
	t.Helper()
	var all map[string]any
	numbers := json.NewDecoder(bytes.NewReader(file))
	numbers.UseNumber()
	require.NoError(t, numbers.Decode(&all))
	data := all["data"].(map[string]any)
	atxs := data["atxs"].([]any)
	i := slices.IndexFunc(atxs, func(a any) bool {
		return a.(map[string]any)["epoch"] == json.Number(strconv.Itoa(epoch))
	})
	require.GreaterOrEqual(t, i, 0)
	data["atxs"] = slices.Delete(atxs, i, i+1)
	out, err := json.Marshal(all)
	require.NoError(t, err)
	return out
}

func accountOf(t *testing.T, file []byte, restore wire.LayerID, text string) wire.Account {
	t.Helper()
	s, err := checkpointtest.Read(file, restore)
	require.NoError(t, err)
	of, err := address.Parse("standalone", text)
	require.NoError(t, err)
	i := slices.IndexFunc(s.Accounts, func(a wire.Account) bool { return a.Address == of })
	require.GreaterOrEqual(t, i, 0)
	return s.Accounts[i]
}
