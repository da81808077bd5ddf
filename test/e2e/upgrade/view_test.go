package upgrade

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/test/e2e/harness"
)

// view is what users see of a running node, up to a layer.
type view struct {
	lastLayer  uint32
	network    map[string]any
	identities map[string]identity
	stateRoots [][]byte
	rewards    []harness.Reward
	atxs       []map[string]int
	payee      harness.Account
}

// identity has the fields of identity list that the passing time does not change.
type identity struct {
	ID, Name string
	Units    int
	Options  struct{ Coinbase, Placement, Schedule string }
	Signing  struct{ State string }
}

func viewOf(t *testing.T, node *harness.Node, payee string, lastLayer, lastEpoch uint32) view {
	t.Helper()
	v := view{lastLayer: lastLayer, rewards: node.Rewards(0, lastLayer), payee: node.Account(payee)}
	require.NotEmpty(t, v.rewards)
	require.EqualValues(t, 1e9, v.payee.Current.Balance)
	for _, layer := range node.Layers(harness.QuickFirst, lastLayer) {
		v.stateRoots = append(v.stateRoots, layer.StateHash)
	}
	for epoch := uint32(1); epoch <= lastEpoch; epoch++ { // for the API, the epoch 0 means all
		v.atxs = append(v.atxs, node.SmeshersIn(epoch))
	}

	saved, err := os.ReadFile(filepath.Join(node.Dir, "network.json"))
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(saved, &v.network))

	var listed struct{ Identities []identity }
	printed := run(t, node.Program, "identity", "list", "--json", "--data-dir", node.Dir)
	require.NoError(t, json.Unmarshal([]byte(printed), &listed), printed)
	require.Len(t, listed.Identities, identities)
	v.identities = make(map[string]identity)
	for _, one := range listed.Identities {
		v.identities[one.Name] = one
	}
	require.Equal(t, account(1), v.identities["far.key"].Options.Coinbase, printed)
	return v
}
