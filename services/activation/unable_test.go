package activation

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

func TestReplicas_OneThatCannotWorkLeavesItsIdentities(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	dir, _ := identities(t, 20)
	keys, err := keyfile.Load(dir)
	require.NoError(t, err)
	own := filepath.Join(t.TempDir(), keyfile.Dir)
	for _, key := range keys {
		require.NoError(t, keyfile.Store(own, key))
	}
	d := newDatabase(t)
	replica := func(name, dir string) *world {
		return start(t, network.Fastnet(), func(s *setup) {
			s.use(d)
			s.config.Replica, s.config.Identities, s.config.InitKeys = name, dir, noInitKeys
		})
	}
	a := replica("a", dir)
	b := replica("b", own)
	holdsAll := func(name string) {
		t.Helper()
		d.clock.ElapseUntil(t, renewal, func() bool { return a.heldBy(t)[name] == 20 })
	}

	// Not even root can open a directory for writing.
	lock, link := filepath.Join(dir, journal.Dir, "lock"), filepath.Join(dir, "link")
	require.NoError(t, errors.Join(os.Symlink(dir, link), os.Rename(link, lock)))
	holdsAll("b")
	require.ErrorContains(t, a.Degraded(), "must be writable")
	require.NoError(t, os.Remove(lock))

	b.server.Stop()
	holdsAll("a")
	require.NoError(t, a.Writable())
	b.deps.Bus.Close() // otherwise its stop would wait for NATS until drainTimeout
}
