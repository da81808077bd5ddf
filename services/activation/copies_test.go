package activation

import (
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
)

// A replica with an empty directory gets the keys that are not retired, and takes over without the first directory.
func TestReplicas_CopyKeys(t *testing.T) {
	t.Parallel()
	dir, _ := identities(t, 4)
	files, err := keyfile.Load(dir)
	require.NoError(t, err)
	secret := keyfile.SecretIn(t.TempDir())
	require.NoError(t, secret.Create())
	d := newDatabase(t)
	w := start(t, network.Fastnet(), func(s *setup) {
		s.use(d)
		s.config.Identities, s.config.TransferSecret = dir, secret
	})
	_, _, err = NewTransfer(&w.cfg, w.db, w.clock.Now).Export(t.Context(), files[0].Key.NodeID())
	require.NoError(t, err)

	cfg, deps := w.cfg, w.deps
	cfg.Replica, cfg.Identities = "other", t.TempDir()
	deps.Registry, deps.Bus = prometheus.NewRegistry(), connect(t, w.server, contract.ActivationService)
	s, err := New(cfg, deps)
	require.NoError(t, err)
	(&world{Service: s}).run(t)
	d.clock.ElapseUntil(t, renewal, func() bool { return len(s.keyring.All()) == 3 })
	copied, err := keyfile.Load(cfg.Identities)
	require.NoError(t, err)
	require.Equal(t, files[1:], copied)

	w.stop()
	d.clock.ElapseUntil(t, renewal, func() bool { return w.heldBy(t)["other"] == 3 })
}

func TestSmeshingOff_HoldsBackALocalKeyThatArrivesLater(t *testing.T) {
	t.Parallel()
	replica := func(name, url string) *world {
		return start(t, network.Fastnet(), func(s *setup) {
			s.url, s.config.Replica, s.config.Identities = url, name, t.TempDir()
			s.config.Off, s.config.InitKeys = true, noInitKeys
		})
	}
	smeshing := func(w *world, set *bool) bool {
		reply, err := bus.Request(t.Context(), w.supervisor, contract.Smeshing(w.cfg.Replica),
			contract.SmeshingRequest{Smeshing: set})
		require.NoError(t, err)
		return reply.Smeshing
	}
	receive := func(w *world) {
		local := keyfile.Identity{Name: keyfile.LocalName, Key: signing.NewKey([32]byte{77})}
		require.NoError(t, keyfile.Store(w.cfg.Identities, local))
		require.NoError(t, w.keyring.Load())
	}
	a := replica("a", "")
	require.True(t, smeshing(a, nil), "other identities do not wait")
	receive(a)
	require.False(t, smeshing(a, nil))

	require.True(t, smeshing(a, new(true)))
	b := replica("b", a.url)
	receive(b)
	require.True(t, smeshing(b, nil), "a replica that starts without the key does not undo the operator's start")

	_, err := a.db.Exec(t.Context(), "DELETE FROM settings") // as a replica with another configuration does
	require.NoError(t, err)
	reply, err := bus.Request(t.Context(), b.supervisor, contract.Smeshing("b"),
		contract.SmeshingRequest{Coinbase: &b.cfg.Coinbase})
	require.NoError(t, err)
	require.True(t, reply.Smeshing, "only an operator stops all identities")
}
