package node

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestStartServer_RemovesOnlyTheStreamsOfEarlierReleases(t *testing.T) {
	t.Parallel()
	n := &Node{cfg: Config{DataDir: t.TempDir()}, log: slog.New(slog.DiscardHandler)}
	dir := filepath.Join(n.cfg.DataDir, "nats")
	start := func() {
		require.NoError(t, n.startServer())
		n.server.Stop()
	}
	require.NoError(t, os.MkdirAll(filepath.Join(dir, "jetstream", "$G", "streams", "EVENTS"), 0o700))
	foreign := filepath.Join(dir, "nats.conf")
	require.NoError(t, os.WriteFile(foreign, nil, 0o600))
	start()
	require.NoDirExists(t, filepath.Join(dir, "jetstream"))
	require.NoError(t, os.Remove(foreign))
	start()
	require.NoDirExists(t, dir)
}
