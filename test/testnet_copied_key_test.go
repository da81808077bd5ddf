package test

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/keyfile"
)

// A key file of node 1 is copied to node 2, which never signs with it. Node 2 also loses its database, which costs its
// own identity no confirmation.
func TestTestnet_CopiedKeyHalts(t *testing.T) {
	c := startTestnet(t, "2", quick)
	c.agree(quickFirst+1, "node-1", "node-2")
	require.NoError(t, c.call(http.MethodPost, "stop?node=node-2", nil))
	files, err := keyfile.Load(filepath.Join(c.dir, "node-1", keyfile.Dir))
	require.NoError(t, err)
	require.NoError(t, keyfile.Store(filepath.Join(c.dir, "node-2", keyfile.Dir),
		keyfile.Identity{Name: "copied.key", Key: files[0].Key}))
	require.NoError(t, os.RemoveAll(filepath.Join(c.dir, "node-2", "postgres")))
	require.NoError(t, c.call(http.MethodPost, "start?node=node-2", nil))

	require.Eventually(t, func() bool {
		reasons := c.signing("node-2")
		return reasons["copied.key"] == "other_signer" && reasons[keyfile.LocalName] == "guarded"
	}, time.Minute, 200*time.Millisecond)
	first := &standalone{t: t, api: c.plan().Nodes[0].JSON}
	c.agree(first.status().Current+2, "node-1", "node-2")
	require.Equal(t, map[string]string{keyfile.LocalName: "guarded"}, c.signing("node-1"))
	require.Equal(t, "guarded", c.signing("node-2")[keyfile.LocalName], "its own signatures came back by sync")
	first.reports(nil)
}

// signing returns the reasons of a node's identities by their names; none while it starts.
func (c *control) signing(node string) map[string]string {
	out, _ := smeshery(c.t, "identity", "list", "--json", "--data-dir", filepath.Join(c.dir, node)).Output()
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
