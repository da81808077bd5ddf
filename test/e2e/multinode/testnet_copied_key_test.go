package multinode

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// A key file of node 1 is copied to node 2, which never signs with it. Node 2 also loses its database, which costs its
// own identity no confirmation.
func TestTestnet_CopiedKeyHalts(t *testing.T) {
	needs.Suite(t)
	c := harness.StartTestnet(t, 2, harness.Quick)
	c.AwaitSameRoot(harness.QuickFirst+1, "node-1", "node-2")
	c.StopNode("node-2")
	files, err := keyfile.Load(filepath.Join(c.Dir, "node-1", keyfile.Dir))
	require.NoError(t, err)
	require.NoError(t, keyfile.Store(filepath.Join(c.Dir, "node-2", keyfile.Dir),
		keyfile.Identity{Name: "copied.key", Key: files[0].Key}))
	require.NoError(t, os.RemoveAll(filepath.Join(c.Dir, "node-2", "postgres")))
	c.StartNode("node-2")

	require.Eventually(t, func() bool {
		reasons := signingReasons(t, c, "node-2")
		return reasons["copied.key"] == "other_signer" && reasons[keyfile.LocalName] == "guarded"
	}, time.Minute, 200*time.Millisecond)
	first := c.API("node-1")
	c.AwaitSameRoot(first.Status().Current+2, "node-1", "node-2")
	require.Equal(t, map[string]string{keyfile.LocalName: "guarded"}, signingReasons(t, c, "node-1"))
	require.Equal(t, "guarded", signingReasons(t, c, "node-2")[keyfile.LocalName],
		"its own signatures came back by sync")
	first.AwaitMalicious(nil)
}

// signingReasons returns the reasons of a node's identities by their names; none while it starts.
func signingReasons(t *testing.T, c *harness.Testnet, node string) map[string]string {
	out, _ := harness.Command(t, "identity", "list", "--json", "--data-dir", filepath.Join(c.Dir, node)).Output()
	var list struct {
		Identities []struct {
			Name    string
			Signing struct{ Reason string }
		}
	}
	_ = json.Unmarshal(out, &list)
	reasons := make(map[string]string)
	for _, i := range list.Identities {
		reasons[i.Name] = i.Signing.Reason
	}
	return reasons
}
