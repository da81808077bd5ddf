package test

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

	"github.com/smeshery/smeshery/internal/platform/keyfile"
	"github.com/smeshery/smeshery/internal/testutil/checkpointtest"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
)

// crowded are the parameters of a network whose nodes share the cores of a machine: as quick, with
// epochs of 32 seconds and more time for each step.
var crowded = map[string]any{
	"main": map[string]any{"layer-duration": "4s", "layers-per-epoch": quickPerEpoch, "atx-grade-delay": "3s"},
	"poet": map[string]any{
		"phase-shift": "20s", "cycle-gap": "15s", "grace-period": "12s",
		"positioning-atx-selection-timeout": "2s", "poet-request-timeout": "6s",
	},
	"hare3":  map[string]any{"preround-delay": "1200ms", "round-duration": "200ms"},
	"beacon": quick["beacon"],
}

// Identities of node 3, whose keys were copied, sign two ballots, hare messages and ATXs while node 2
// is down. All nodes report them malicious, and the network continues without them.
func TestTestnet_Equivocation(t *testing.T) {
	c := startTestnet(t, "3", crowded, "--identities", "3")
	nodes := []string{"node-1", "node-2", "node-3"}
	c.agree(0, nodes...)
	plan := c.plan()
	apis := make([]*standalone, len(nodes))
	for i, n := range plan.Nodes {
		apis[i] = &standalone{t: t, api: n.JSON}
	}
	thief := newEquivocator(t, plan)
	copied, err := keyfile.Load(filepath.Join(c.dir, "node-3", keyfile.Dir))
	require.NoError(t, err)
	var culprits []wire.NodeID
	for i := range copied {
		culprits = append(culprits, copied[i].Key.NodeID())
	}
	// With the bootstrap document, the first epoch with ballots has blocks.
	require.Eventually(t, func() bool {
		return slices.ContainsFunc(apis[0].layers(quickFirst, quickFirst+quickPerEpoch-1), func(l layer) bool {
			return l.hasBlock()
		})
	}, 3*time.Minute, 100*time.Millisecond)

	require.NoError(t, c.call(http.MethodPost, "kill?node=node-2", nil))
	thief.twoBallots(copied[0].Key)
	thief.twoHareMessages(copied[1].Key)
	thief.twoATXs(copied[2].Key)
	thief.wait()
	apis[0].reports(culprits)
	apis[2].reports(culprits)
	require.NoError(t, c.call(http.MethodPost, "start?node=node-2", nil))
	since := apis[0].status().Current + 2
	require.Eventually(t, apis[1].open, time.Minute, 100*time.Millisecond)
	apis[1].reports(culprits)

	last := c.agree(since+2, nodes...)
	for _, r := range apis[0].rewards(since, last) {
		require.NotContains(t, culprits, wire.NodeID(r.Smesher))
	}
	require.Len(t, c.retired("node-3"), len(culprits))
	c.continueFromCheckpoint(apis, nodes)
}

// continueFromCheckpoint stops all nodes, and continues with the accounts and the ATXs of a
// checkpoint as a new network.
func (c *control) continueFromCheckpoint(apis []*standalone, nodes []string) {
	c.t.Helper()
	// ATXs of the epoch are published, and the rounds for the next one have begun.
	require.Eventually(c.t, func() bool { return apis[0].status().Current%quickPerEpoch == 5 }, time.Minute,
		20*time.Millisecond)
	at := apis[0].status()
	epoch := at.Current / quickPerEpoch
	smeshers := apis[0].smeshersIn(epoch)
	node := c.plan().Nodes[0]
	file, err := snapshot(c.t, v1.NewAdminServiceClient(operatorAt(c.t, node.Private, filepath.Join(c.dir, node.Name))),
		at.Applied)
	require.NoError(c.t, err)
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, _ *http.Request) {
		_, _ = out.Write(file)
	}))
	defer server.Close()
	restored := (epoch+1)*quickPerEpoch + 3
	settings := maps.Clone(crowded)
	settings["recovery"] = map[string]any{"recovery-uri": server.URL + "/snapshot", "recovery-layer": restored}
	c.stop()
	c.start(settings)

	c.agree(restored, nodes...)
	// Identities that miss an epoch because the machine is slow have blocks three epochs later.
	const last = 1 << 20
	require.Eventually(c.t, func() bool { return len(apis[0].rewards(restored, last)) > 0 }, 3*time.Minute,
		100*time.Millisecond)
	c.agree(apis[0].status().Applied, nodes...)
	for smesher := range apis[1].smeshersIn(epoch) {
		require.Contains(c.t, smeshers, smesher)
	}
	snapshot, err := checkpointtest.Read(file, wire.LayerID(restored))
	require.NoError(c.t, err)
	for i := range snapshot.Accounts {
		a := &snapshot.Accounts[i]
		require.GreaterOrEqual(c.t, uint64(apis[2].account(address.Text("stest", a.Address)).Current.Balance),
			a.Balance)
	}
}

// reports waits until exactly these identities have malfeasance proofs.
func (s *standalone) reports(malicious []wire.NodeID) {
	s.t.Helper()
	var proven []wire.NodeID
	require.Eventually(s.t, func() bool {
		var page struct{ Proofs []struct{ Smesher []byte } }
		s.ask("MalfeasanceService/List", map[string]any{"limit": 100}, &page)
		proven = nil
		for _, p := range page.Proofs {
			proven = append(proven, wire.NodeID(p.Smesher))
		}
		return len(proven) == len(malicious)
	}, time.Minute, 100*time.Millisecond)
	require.ElementsMatch(s.t, malicious, proven)
}

// open reports whether the API is open.
func (s *standalone) open() bool {
	r, err := http.Post("http://"+s.api+"/spacemesh.v2alpha1.NodeService/Status", "application/json", http.NoBody)
	if err == nil {
		r.Body.Close()
	}
	return err == nil && r.StatusCode == http.StatusOK
}

// retired returns the identities for which a node signs nothing, with the reasons.
func (c *control) retired(node string) map[string]string {
	c.t.Helper()
	out, err := smeshery(c.t, "identity", "list", "--json", "--data-dir", filepath.Join(c.dir, node)).Output()
	require.NoError(c.t, err)
	var list struct {
		Identities []struct{ Name, State, Note string }
	}
	require.NoError(c.t, json.Unmarshal(out, &list))
	notes := make(map[string]string)
	for _, i := range list.Identities {
		if i.State == "retired" {
			notes[i.Name] = i.Note
		}
	}
	return notes
}
