package cli

import (
	"bytes"
	"crypto/ed25519"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/internal/testutil/confinetest"
)

// withRandomX returns the variables of a process whose librandomx has this content.
func withRandomX(t *testing.T, library []byte) []string {
	return confinetest.ReplaceLibrary(t, library, "librandomx.so.0", "librandomx.so")
}

func TestCommands_RefuseToStartWithoutRandomX(t *testing.T) {
	confinetest.Run(t, withRandomX(t, nil), func() {
		dir := t.TempDir()
		for _, args := range [][]string{
			{"standalone", "-d", dir},
			{"run", "-d", dir, "-p", "fastnet", "--genesis-time=2026-01-01T00:00:00Z"},
			{"run", "storage-worker", "127.0.0.1:1,127.0.0.1:2", "--disk", t.TempDir(), "-d", joinedWorker(t)},
			{"run", "post-service", "--dir", t.TempDir(), "--address", "http://127.0.0.1:1"},
			{"run", "k2pow", "--bind-address", "127.0.0.1:0"},
		} {
			require.Contains(t, commandsOf(t)(exitError, args...), "install the librandomx-dev package", args)
		}
		require.Empty(t, filesIn(t, dir), "a refused start creates no keys and no genesis")
	})
}

func TestWorker_RefusesTheRandomXOfAnotherCoin(t *testing.T) {
	_, err := randomx.RecommendedFlags() // it loads the library
	require.NoError(t, err)
	library := confinetest.ReadLibrary(t, "librandomx")
	otherSalt := bytes.ReplaceAll(library, []byte("RandomX\x03"), []byte("RandomY\x03"))
	confinetest.Run(t, withRandomX(t, otherSalt), func() {
		dir := t.TempDir() // it gets the credentials and the settings of a worker that has joined
		_, err := enrollment.Open(dir, make([]byte, ed25519.SeedSize), time.Now)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, "network.json"), []byte("{}"), 0o600))
		text := commandsOf(t)(exitError, "run", "storage-worker", "127.0.0.1:1", "-d", dir, "--metrics-listener=")
		require.Contains(t, text, randomx.ErrOtherHashes.Error())
	})
}
