package harness

import (
	"context"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
)

// Database connects to the node's private Postgres as the superuser, until the test ends.
func (s *Node) Database() *pgx.Conn {
	s.t.Helper()
	socket := s.DatabaseHost()
	conn, err := store.Connect(s.t.Context(), "postgres:///smeshery?user=smeshery&host="+url.QueryEscape(socket))
	require.NoError(s.t, err)
	s.t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn
}

// DatabaseHost returns the directory with the socket of the node's private Postgres.
func (s *Node) DatabaseHost() string {
	s.t.Helper()
	const socketLine = 4
	pidFile, err := os.ReadFile(filepath.Join(s.Dir, "postgres", "data", "postmaster.pid"))
	require.NoError(s.t, err)
	return strings.Split(string(pidFile), "\n")[socketLine]
}
