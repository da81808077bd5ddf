package harness

import (
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
)

// NATS is an external NATS server.
type NATS struct {
	*natstest.Server
	t       *testing.T
	process *Process
	// client is the configuration of clients.
	client bus.Config
}

// StartNATS runs the built-in NATS server with Smeshery's accounts. With a CA, it requires TLS and client
// certificates.
func StartNATS(t *testing.T, ca *certtest.CA) *NATS {
	t.Helper()
	server := natstest.New(t, t.TempDir())
	n := &NATS{Server: server, t: t, client: bus.Config{URL: server.URL, Credentials: server.Credentials}}
	if ca != nil {
		cert, key := ca.Issue(t)
		server.Configure(t, "tls { cert_file: %q, key_file: %q, ca_file: %q, verify: true }", cert, key, ca.File)
		n.client.RootCAs = ca.File
		n.client.CertFile, n.client.KeyFile = ca.Issue(t)
	}
	n.Start()
	return n
}

// Name implements Server.
func (n *NATS) Name() string { return "nats" }

// Start implements Server.
func (n *NATS) Start() {
	n.t.Helper()
	n.process = Start(n.t, Command(n.t, "run", "nats-server", n.File))
	require.Eventually(n.t, func() bool {
		c, err := net.Dial("tcp", strings.TrimPrefix(n.URL, "nats://"))
		if err == nil {
			_ = c.Close()
		}
		return err == nil
	}, 20*time.Second, 20*time.Millisecond)
}

// As connects as a service.
func (n *NATS) As(service string) *bus.Conn {
	n.t.Helper()
	cfg := n.client
	cfg.Service = service
	return Connect(n.t, cfg)
}

// Connect connects to a bus until the test ends.
func Connect(t testing.TB, cfg bus.Config) *bus.Conn {
	t.Helper()
	c, err := bus.Connect(cfg, bus.Deps{})
	require.NoError(t, err)
	t.Cleanup(c.Close)
	return c
}

// Stop implements Server. It kills the process.
func (n *NATS) Stop() { _ = n.process.Kill() }

// PID returns the process id of the last run.
func (n *NATS) PID() int { return n.process.cmd.Process.Pid }

// Flags returns those with which a node connects to the server.
func (n *NATS) Flags() []string {
	return []string{
		"--nats", n.client.URL, "--nats-credentials", n.client.Credentials,
		"--nats-tls-ca-cert", n.client.RootCAs, "--nats-tls-cert", n.client.CertFile,
		"--nats-tls-key", n.client.KeyFile,
	}
}
