package activation

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/keyfile"
	"github.com/smeshery/smeshery/pkg/network"
)

// A replica with an empty directory gets the keys that are not retired, and takes over without the first directory.
func TestReplicas_CopyKeys(t *testing.T) {
	t.Parallel()
	dir, _ := identities(t, 4)
	files, err := keyfile.Load(dir)
	require.NoError(t, err)
	secret := keyfile.SecretIn(t.TempDir())
	require.NoError(t, secret.Create())
	w := start(t, network.Fastnet(), func(s *setup) {
		s.config.Identities, s.config.LeaseTTL, s.config.TransferSecret = dir, time.Second, secret
	})
	_, _, err = NewTransfer(&w.cfg, w.db, w.clock.Now).Export(t.Context(), files[0].Key.NodeID())
	require.NoError(t, err)

	cfg, deps := w.cfg, w.deps
	cfg.Replica, cfg.Identities = "other", t.TempDir()
	deps.Registry, deps.Bus = prometheus.NewRegistry(), connect(t, w.server, contract.ActivationService)
	s, err := New(cfg, deps)
	require.NoError(t, err)
	(&world{Service: s}).run(t)
	require.Eventually(t, func() bool { return len(s.keyring.All()) == 3 }, time.Minute, 10*time.Millisecond)
	copied, err := keyfile.Load(cfg.Identities)
	require.NoError(t, err)
	require.Equal(t, files[1:], copied)

	w.stop()
	require.Eventually(t, func() bool { return w.heldBy(t)["other"] == 3 }, time.Minute, 10*time.Millisecond)
}
