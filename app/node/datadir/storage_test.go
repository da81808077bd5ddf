package datadir_test

import (
	"crypto/rand"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
)

// storageLogin does what each start of a node does, and returns the login.
func storageLogin(t *testing.T, dir string) string {
	cfg, _, err := config.Resolve(config.Input{Optional: true, Preset: "testnet", Args: []string{"--data-dir", dir}})
	require.NoError(t, err)
	require.NoError(t, datadir.PrepareStorage(cfg, rand.Reader))
	return filepath.Join(dir, datadir.StorageLogin)
}

func TestStorageLogin_AdmitsOnlyItsWorkers(t *testing.T) {
	dir, address := t.TempDir(), porttest.Reserve(t)
	login, foreign := storageLogin(t, dir), storageLogin(t, t.TempDir())
	start := func() *bus.Server {
		s, err := bus.StartServer(bus.ServerConfig{
			Listen: address, Credentials: filepath.Join(dir, datadir.StorageServer),
		})
		require.NoError(t, err)
		t.Cleanup(s.Stop)
		return s
	}
	connect := func(login string) (*bus.Conn, error) {
		return bus.Connect(
			bus.Config{Service: contract.PostWorkerService, URL: bus.NodeScheme + address, Credentials: login},
			bus.Deps{})
	}
	_, err := connect(login)
	require.True(t, bus.Unreachable(err), "a worker waits for its node: %v", err)
	require.ErrorContains(t, err, "--storage-listener at "+address)

	server := start()
	for _, files := range [][]string{{"ca.crt"}, {"tls.crt", "tls.key"}, {"post-worker.nk"}} {
		mixed := t.TempDir()
		require.NoError(t, os.CopyFS(mixed, os.DirFS(login)))
		for _, name := range files {
			require.NoError(t, os.Rename(filepath.Join(foreign, name), filepath.Join(mixed, name)))
		}
		_, err := connect(mixed)
		require.Error(t, err, files)
	}
	keys, err := filepath.Glob(filepath.Join(login, "*.nk"))
	require.NoError(t, err)
	require.Len(t, keys, 1, "no account of another service")

	for range 1600 { // more than the port would time out before the worker does
		stranger, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
		require.NoError(t, err)
		t.Cleanup(func() { _ = stranger.Close() })
	}
	worker, err := connect(login)
	require.NoError(t, err, "silent strangers lock out no worker")
	defer worker.Close()
	server.Stop()
	require.Eventually(t, func() bool { return worker.Ready() != nil }, time.Minute, time.Millisecond)
	storageLogin(t, dir)
	start()
	require.Eventually(t, func() bool { return worker.Ready() == nil }, time.Minute, time.Millisecond)
}
