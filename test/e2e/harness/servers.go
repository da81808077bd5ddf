package harness

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
)

// Server is an external server.
type Server interface {
	// Name is what a node's log calls the server.
	Name() string
	Start()
	Stop()
}

// NewWithServers starts external servers, and returns a standalone network of three identities for them.
func NewWithServers(t *testing.T, args ...string) (*Node, *NATS, *Postgres) {
	t.Helper()
	dir := DataDir(t)
	require.NoError(t, os.Chmod(dir, 0o711))
	db := &Postgres{t: t, cfg: postgres.Config{Dir: filepath.Join(dir, "pg")}}
	db.Start()
	t.Cleanup(db.Stop) // the test's context has ended by then, so it stops at once
	nats := StartNATS(t, certtest.New(t))
	url := db.server.URL(db.server.Database())
	OutputOf(t, Command(t, "node", "migrate", "--database", url))
	args = append(args, "--identities", "3", "--database", storetest.Services(t, url))
	return NewStandalone(t, append(args, nats.Flags()...)...), nats, db
}

// Outage stops a server in a layer, and restarts it after a duration.
func (s *Node) Outage(server Server, layer uint32, long time.Duration) {
	s.t.Helper()
	s.AwaitLayer(layer)
	s.StopServer(server, long)()
}

// StopServer stops a server, and returns a function that restarts it after a duration. It requires log
// messages for both.
func (s *Node) StopServer(server Server, long time.Duration) (start func()) {
	s.t.Helper()
	since := len(s.Logged())
	server.Stop()
	ended := time.After(long)
	s.AwaitLog(since, server.Name()+" disconnected")
	return func() {
		<-ended
		server.Start()
		s.AwaitLog(since, server.Name()+" reconnected")
	}
}
