package multinode

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"testing"
	"time"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/testutil/checkpointtest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// Identities of node 3, whose keys were copied, sign two ballots, hare messages and ATXs while node 2
// is down. All nodes report them malicious, and the network continues without them.
func TestTestnet_Equivocation(t *testing.T) {
	needs.Suite(t)
	c := harness.StartTestnet(t, 3, harness.Crowded, "--identities", "3")
	nodes := []string{"node-1", "node-2", "node-3"}
	c.AwaitSameRoot(0, nodes...)
	plan := c.Plan()
	apis := make([]*harness.API, len(nodes))
	for i, n := range plan.Nodes {
		apis[i] = c.API(n.Name)
	}
	thief := newEquivocator(t, plan)
	copied, err := keyfile.Load(filepath.Join(c.Dir, "node-3", keyfile.Dir))
	require.NoError(t, err)
	var culprits []wire.NodeID
	for i := range copied {
		culprits = append(culprits, copied[i].Key.NodeID())
	}
	// With the bootstrap document, the first epoch with ballots has blocks.
	require.Eventually(t, func() bool {
		layers := apis[0].Layers(harness.QuickFirst, harness.QuickFirst+harness.QuickPerEpoch-1)
		return slices.ContainsFunc(layers, func(l harness.Layer) bool { return l.HasBlock() })
	}, 3*time.Minute, 100*time.Millisecond)

	c.KillNode("node-2")
	thief.twoATXs(copied[0].Key) // first, because nodes accept an ATX at any time
	thief.twoBallots(copied[1].Key)
	thief.twoHareMessages(copied[2].Key)
	thief.publish()
	apis[0].AwaitMalicious(culprits)
	apis[2].AwaitMalicious(culprits)
	c.StartNode("node-2")
	since := apis[0].Status().Current + 2
	require.Eventually(t, apis[1].Answers, time.Minute, 100*time.Millisecond)
	apis[1].AwaitMalicious(culprits)

	last := c.AwaitSameRoot(since+2, nodes...)
	for _, r := range apis[0].Rewards(since, last) {
		require.NotContains(t, culprits, wire.NodeID(r.Smesher))
	}
	require.Len(t, retired(t, c, "node-3"), len(culprits))
	continueFromCheckpoint(t, c, apis, nodes)
}

// continueFromCheckpoint stops all nodes, and continues with the accounts and the ATXs of a
// checkpoint as a new network.
func continueFromCheckpoint(t *testing.T, c *harness.Testnet, apis []*harness.API, nodes []string) {
	t.Helper()
	// ATXs of the epoch are published, and the rounds for the next one have begun.
	require.Eventually(t, func() bool { return apis[0].Status().Current%harness.QuickPerEpoch == 5 }, time.Minute,
		20*time.Millisecond)
	at := apis[0].Status()
	epoch := at.Current / harness.QuickPerEpoch
	smeshers := apis[0].SmeshersIn(epoch)
	file, err := harness.Checkpoint(t, v1.NewAdminServiceClient(c.Operator("node-1")), at.Applied)
	require.NoError(t, err)
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, _ *http.Request) {
		_, _ = out.Write(file)
	}))
	defer server.Close()
	restored := (epoch+1)*harness.QuickPerEpoch + 3
	settings := maps.Clone(harness.Crowded)
	settings["recovery"] = map[string]any{"recovery-uri": server.URL + "/snapshot", "recovery-layer": restored}
	c.Stop()
	c.Start(settings)

	c.AwaitSameRoot(restored, nodes...)
	// Identities that miss an epoch because the machine is slow have blocks three epochs later.
	const last = 1 << 20
	require.Eventually(t, func() bool { return len(apis[0].Rewards(restored, last)) > 0 }, 3*time.Minute,
		100*time.Millisecond)
	c.AwaitSameRoot(apis[0].Status().Applied, nodes...)
	for smesher := range apis[1].SmeshersIn(epoch) {
		require.Contains(t, smeshers, smesher)
	}
	snapshot, err := checkpointtest.Read(file, wire.LayerID(restored))
	require.NoError(t, err)
	for i := range snapshot.Accounts {
		a := &snapshot.Accounts[i]
		require.GreaterOrEqual(t, uint64(apis[2].Account(address.Text("stest", a.Address)).Current.Balance),
			a.Balance)
	}
}

// retired returns the identities for which a node signs nothing, with the reasons.
func retired(t *testing.T, c *harness.Testnet, node string) map[string]string {
	t.Helper()
	out, err := harness.Command(t, "identity", "list", "--json", "--data-dir", filepath.Join(c.Dir, node)).Output()
	require.NoError(t, err)
	var list struct {
		Identities []struct{ Name, State, Note string }
	}
	require.NoError(t, json.Unmarshal(out, &list))
	notes := make(map[string]string)
	for _, i := range list.Identities {
		if i.State == "retired" {
			notes[i.Name] = i.Note
		}
	}
	return notes
}
