package node_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/node"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/network"
)

func TestPostWorker_HoldsNoConnection(t *testing.T) {
	t.Parallel()
	n, err := node.Start(t.Context(), node.Config{
		DatabaseURL: storetest.Services(t, storetest.URL(t, node.Schemas()...)), DataDir: t.TempDir(), Network: network.Fastnet(),
		Targets: []string{contract.PostWorkerService}, Live: new(node.Live),
	})
	require.NoError(t, err)
	defer n.Stop(t.Context())
	require.Eventually(t, func() bool { return n.DB().Stat().TotalConns() == 0 }, 20*time.Second, 10*time.Millisecond)
}
