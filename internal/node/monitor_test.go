package node_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/node"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

func TestPostWorker_HoldsNoConnection(t *testing.T) {
	t.Parallel()
	settings, _, err := config.Resolve(config.Input{Preset: "fastnet", Optional: true, Args: []string{
		"--database", storetest.Services(t, storetest.URL(t, node.Schemas()...)), "--data-dir", t.TempDir(),
		"--target", contract.PostWorkerService, "--metrics-listener", "",
	}})
	require.NoError(t, err)
	cfg, err := node.Configure(settings, nil)
	require.NoError(t, err)
	settings.Smeshing.Opts.DataDir = "" // a worker with a disk would wait for activation
	n, err := node.Start(t.Context(), cfg)
	require.NoError(t, err)
	defer n.Stop(t.Context())
	require.Eventually(t, func() bool { return n.DB().Stat().TotalConns() == 0 }, 20*time.Second, 10*time.Millisecond)
}
