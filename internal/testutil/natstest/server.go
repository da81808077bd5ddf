package natstest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
)

// Server is the configuration of a server.
type Server struct {
	// File is the configuration file.
	File string
	// URL and Credentials are for bus.Config.
	URL, Credentials string
}

// New writes the configuration of a server into dir, which also has its log. Keys
// that exist in dir/nats-keys are used.
func New(t testing.TB, dir string) *Server {
	t.Helper()
	address := porttest.Reserve(t)
	s := &Server{
		File: filepath.Join(dir, "nats.conf"), URL: "nats://" + address,
		Credentials: filepath.Join(dir, "nats-keys"),
	}
	keys, err := bus.ReadKeys(s.Credentials)
	require.NoError(t, err)
	require.NoError(t, keys.Write(s.Credentials))
	accounts, err := keys.Authorization()
	require.NoError(t, err)
	s.Configure(t, "listen: %q\nlog_file: %q", address, filepath.Join(dir, "nats.log"))
	s.Configure(t, "max_pending: 256MB")
	s.Configure(t, "ping_interval: \"2s\"\nping_max: 2\n%s", accounts)
	return s
}

// Configure adds a line to the configuration, which a running server reloads within a second. It replaces an
// earlier line with the same key.
func (s *Server) Configure(t testing.TB, format string, args ...any) {
	t.Helper()
	f, err := os.OpenFile(s.File, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	require.NoError(t, err)
	_, err = fmt.Fprintf(f, format+"\n", args...)
	require.NoError(t, err)
	require.NoError(t, f.Close())
}

// Run runs the server in this process, until stop is called or the test ends. It does not wait
// until the server accepts connections. A server that cannot start ends the process, and says why
// only in nats.log.
func (s *Server) Run(t testing.TB) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	program := &bus.Program{File: s.File}
	running.Go(func() { assert.NoError(t, program.Run(ctx)) })
	stop = func() { cancel(); running.Wait() }
	t.Cleanup(stop)
	return stop
}
