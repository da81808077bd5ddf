package node_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/contract"
)

func TestPostWorker_NeedsNoDatabase(t *testing.T) {
	t.Parallel()
	settings, _, err := config.Resolve(config.Input{Preset: "fastnet", Optional: true, Args: []string{
		"--database", "postgres://127.0.0.1:1/none", "--data-dir", t.TempDir(),
		"--target", contract.PostWorkerService, "--metrics-listener", "",
		"--disk", "none", // a worker with a disk would wait for activation
	}})
	require.NoError(t, err)
	cfg, err := node.Configure(settings, nil)
	require.NoError(t, err)
	n, err := node.Start(t.Context(), cfg)
	require.NoError(t, err)
	defer n.Stop(t.Context())
	require.Nil(t, n.DB())
}
