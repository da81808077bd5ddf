package testnet

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/config"
)

func TestCluster_OneNetwork(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, WriteCluster(dir, 3))
	require.Error(t, WriteCluster(dir, 3), "the wallet is never replaced")
	n, err := Attach(t.TempDir(), filepath.Join(dir, planFile))
	require.NoError(t, err)
	require.Len(t, n.members(), 3)

	for i, m := range n.members() {
		raw, err := os.ReadFile(filepath.Join(dir, m.Name, "values.json"))
		require.NoError(t, err)
		var values struct {
			Network, Coinbase string
			Config            json.RawMessage
		}
		require.NoError(t, json.Unmarshal(raw, &values))
		cfg, _, err := config.Resolve(config.Input{File: values.Config, Args: []string{"--preset", values.Network}})
		require.NoError(t, err)
		params, err := cfg.Params()
		require.NoError(t, err)
		require.Equal(t, n.documents.params, params)
		require.Equal(t, n.Plan.coinbase(i), values.Coinbase)
		require.Contains(t, cfg.API.PublicServices, "smeshery_status")
	}

	reply := httptest.NewRecorder()
	n.handler(t.Context(), nil).ServeHTTP(reply, httptest.NewRequest(http.MethodPost, "/kill?node=1", http.NoBody))
	require.Contains(t, reply.Body.String(), "kubectl")
}
