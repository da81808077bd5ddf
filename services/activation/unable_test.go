package activation

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

func TestReplicas_OneThatCannotWorkLeavesItsIdentities(t *testing.T) {
	t.Parallel()
	dir, _ := identities(t, 20)
	keys, err := keyfile.Load(dir)
	require.NoError(t, err)
	own := filepath.Join(t.TempDir(), keyfile.Dir)
	for _, key := range keys {
		require.NoError(t, keyfile.Store(own, key))
	}
	var url string
	replica := func(name, dir string) *world {
		return start(t, network.Fastnet(), func(s *setup) {
			s.url, s.config.Replica, s.config.Identities = url, name, dir
			s.config.LeaseTTL, s.config.InitKeys = time.Second, noInitKeys
		})
	}
	a := replica("a", dir)
	url = a.url
	b := replica("b", own)
	holdsAll := func(name string) {
		t.Helper()
		require.Eventually(t, func() bool { return a.heldBy(t)[name] == 20 }, 20*time.Second, 10*time.Millisecond)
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
}
