package test

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
)

// NATS, then Postgres, are unavailable for longer than a layer, while identities register with
// the PoET and while they vote. The log reports it. Afterwards the network recovers, without
// equivocation.
func TestServersUnavailable_ForLayers(t *testing.T) {
	s, nats, db := newOuterServers(t, "--layers-per-epoch", "6", "--phase-shift", "9s")
	const short = quickLayer + quickLayer/3
	s.start()
	s.away(nats, 2, short)
	s.away(db, 5, short)
	s.answering()
	const perEpoch, first = 6, 12
	s.away(nats, first+1, short)
	s.away(db, first+4, short)
	s.answering()
	back := s.status()
	s.healthy(4)
	require.Zero(t, s.malicious())
	for epoch := uint32(1); epoch < s.status().Current/perEpoch; epoch++ {
		require.Len(t, s.smeshersIn(epoch), 3, "epoch %d", epoch)
	}
	t.Logf("all is back in layer %d, healthy in layer %d", back.Current, s.status().Current)
	require.Less(t, s.interrupt(), 5*time.Second)
}

// Both are unavailable for longer than an epoch. There are no ATXs for those epochs, but nothing is
// lost, and the network recovers.
func TestServersUnavailable_ForEpochs(t *testing.T) {
	s, nats, db := newOuterServers(t)
	s.start()
	s.healthy(4)
	before := s.states()
	before = before[:len(before)-2] // the votes for the last ones are still to come
	natsBack := s.stop(nats, time.Minute)
	<-time.After(30 * time.Second)
	dbBack := s.stop(db, time.Minute)
	natsBack()
	dbBack()
	s.answering()
	back := s.status()
	require.Equal(t, before, s.states()[:len(before)])
	s.healthy(4)
	t.Logf("both are back in layer %d, healthy in layer %d", back.Current, s.status().Current)
	require.Zero(t, s.malicious())
	require.Less(t, s.interrupt(), 5*time.Second)
}

// newOuterServers starts a network of three identities with external servers.
func newOuterServers(t *testing.T, args ...string) (*standalone, *outerNATS, *outerPostgres) {
	t.Helper()
	dir := dataDir(t)
	require.NoError(t, os.Chmod(dir, 0o711))
	db := &outerPostgres{t: t, cfg: postgres.Config{Dir: filepath.Join(dir, "pg")}}
	db.start()
	nats := newOuterNATS(t, certtest.New(t))
	url := db.server.URL(db.server.Database())
	out, err := smeshery(t, "migrate", "--database", url).CombinedOutput()
	require.NoError(t, err, "%s", out)
	args = append(args, "--identities", "3", "--database", storetest.Services(t, url))
	return newStandalone(t, append(args, nats.flags()...)...), nats, db
}

// states returns the state roots of applied layers with ballots.
func (s *standalone) states() (out [][]byte) {
	s.t.Helper()
	for _, l := range s.layers(quickFirst, s.status().Applied) {
		out = append(out, l.StateHash)
	}
	return out
}

// outer is an external server.
type outer interface {
	name() string
	start()
	stop()
}

// away stops a server in a layer, and restarts it after a duration.
func (s *standalone) away(server outer, layer uint32, long time.Duration) {
	s.t.Helper()
	s.awaitLayer(layer)
	s.stop(server, long)()
}

// awaitLayer waits until a layer has begun.
func (s *standalone) awaitLayer(layer uint32) {
	s.t.Helper()
	require.Eventually(s.t, func() bool { return s.status().Current >= layer }, time.Minute, 20*time.Millisecond)
}

// stop stops a server, and returns a function that restarts it after a duration. It requires log
// messages for both.
func (s *standalone) stop(server outer, long time.Duration) (start func()) {
	s.t.Helper()
	since := len(s.logged())
	server.stop()
	ended := time.After(long)
	s.awaitLog(since, server.name()+" disconnected")
	return func() {
		<-ended
		server.start()
		s.awaitLog(since, server.name()+" reconnected")
	}
}

func (s *standalone) logged() string {
	raw, err := os.ReadFile(filepath.Join(s.dir, "smeshery.log"))
	require.NoError(s.t, err)
	return string(raw)
}

// awaitLog waits until a text is in the log, after an offset.
func (s *standalone) awaitLog(since int, text string) {
	s.t.Helper()
	require.Eventually(s.t, func() bool {
		select {
		case <-s.drained:
			s.t.Fatalf("it ended:\n%s", s.out.String())
		default:
		}
		return strings.Contains(s.logged()[since:], text)
	}, 30*time.Second, 20*time.Millisecond, "%s", text)
}

type outerPostgres struct {
	t      *testing.T
	cfg    postgres.Config
	server *postgres.Server
}

func (p *outerPostgres) name() string { return "postgres" }

func (p *outerPostgres) start() {
	p.t.Helper()
	server, err := postgres.Start(p.t.Context(), p.cfg)
	require.NoError(p.t, err)
	p.server = server
}

func (p *outerPostgres) stop() { p.server.Stop(p.t.Context()) }

type outerNATS struct {
	*natstest.Server
	t   *testing.T
	cmd *exec.Cmd
	// client is the configuration of clients.
	client bus.Config
}

// newOuterNATS runs the built-in NATS server with Smeshery's accounts. With a CA, it requires TLS and client
// certificates.
func newOuterNATS(t *testing.T, ca *certtest.Authority) *outerNATS {
	t.Helper()
	server := natstest.New(t, t.TempDir())
	n := &outerNATS{Server: server, t: t, client: bus.Config{URL: server.URL, Credentials: server.Credentials}}
	if ca != nil {
		cert, key := ca.Issue(t)
		server.Configure(t, "tls { cert_file: %q, key_file: %q, ca_file: %q, verify: true }", cert, key, ca.File)
		n.client.RootCAs = ca.File
		n.client.CertFile, n.client.KeyFile = ca.Issue(t)
	}
	n.start()
	return n
}

func (n *outerNATS) name() string { return "nats" }

func (n *outerNATS) start() {
	n.t.Helper()
	n.cmd = smeshery(n.t, "nats-server", n.File)
	require.NoError(n.t, n.cmd.Start())
	require.Eventually(n.t, func() bool {
		c, err := net.Dial("tcp", strings.TrimPrefix(n.URL, "nats://"))
		if err == nil {
			_ = c.Close()
		}
		return err == nil
	}, 20*time.Second, 20*time.Millisecond)
}

// as connects as a service.
func (n *outerNATS) as(service string) *bus.Conn {
	n.t.Helper()
	cfg := n.client
	cfg.Service = service
	c, err := bus.Connect(cfg, bus.Deps{})
	require.NoError(n.t, err)
	n.t.Cleanup(c.Close)
	return c
}

func (n *outerNATS) stop() {
	_ = n.cmd.Process.Kill()
	_ = n.cmd.Wait()
}

// Kubernetes starts pods in any order, and restarts those that exit ever later.
func TestServersUnavailable_AtStart(t *testing.T) {
	nats := newOuterNATS(t, certtest.New(t))
	nats.stop()
	url := storetest.URL(t)
	outputOf(t, smeshery(t, "migrate", "--database", url))
	s := &standalone{t: t, dir: dataDir(t)}
	log, err := os.Create(filepath.Join(s.dir, "smeshery.log"))
	require.NoError(t, err)
	defer log.Close()
	cmd := smeshery(t, append([]string{
		"run", "--target", "activation", "--preset", "fastnet", "--genesis-time", time.Now().UTC().Format(time.RFC3339),
		"--data-dir", s.dir,
		"--database", storetest.Services(t, url), "--metrics-listener", "127.0.0.1:0", "--smeshing-start=false",
	}, nats.flags()...)...)
	cmd.Stderr = log
	require.NoError(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait(); s.end() }) // killed with the test's context
	s.awaitLog(0, "connect to nats")
	nats.start()
	s.awaitLog(0, "activation ready")
}

// Activation creates the streams, and gossip starts before it.
func TestServersUnavailable_StreamsAtStart(t *testing.T) {
	gossip := newOuterNATS(t, nil).as(contract.GossipService)
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	require.NoError(t,
		bus.Consume(ctx, gossip, contract.GossipOut(contract.TopicATX), bus.ConsumerConfig{Durable: "test"}, nil))
}

func (n *outerNATS) flags() []string {
	return []string{
		"--nats", n.client.URL, "--nats-credentials", n.client.Credentials,
		"--nats-tls-ca-cert", n.client.RootCAs, "--nats-tls-cert", n.client.CertFile,
		"--nats-tls-key", n.client.KeyFile,
	}
}
