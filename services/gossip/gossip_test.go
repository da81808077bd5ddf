package gossip

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
)

// peers records what was published.
type peers struct {
	NoPeers
	mu   sync.Mutex
	got  []string
	sent chan string
	// failures is how many more calls fail.
	failures int
}

func (p *peers) fail(times int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.failures = times
}

func (p *peers) Publish(topic contract.GossipTopic, body []byte) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.failures > 0 {
		p.failures--
		return errors.New("no route")
	}
	p.got = append(p.got, string(topic)+":"+string(body))
	p.sent <- p.got[len(p.got)-1]
	return nil
}

type world struct {
	t       *testing.T
	connect func(service string) *bus.Conn
	peers   *peers
	s       *Service
}

func start(t *testing.T, cfg Config) *world {
	server, err := bus.StartServer(bus.ServerConfig{Name: "test", StoreDir: t.TempDir()})
	require.NoError(t, err)
	t.Cleanup(server.Stop)
	connect := func(service string) *bus.Conn {
		c, err := bus.Connect(bus.Config{Service: service, Server: server}, bus.Deps{})
		require.NoError(t, err)
		t.Cleanup(c.Close)
		return c
	}
	w := &world{t: t, connect: connect, peers: &peers{sent: make(chan string, 64)}}
	w.s, err = New(cfg, Deps{
		Bus: connect(contract.GossipService), Registry: prometheus.NewPedanticRegistry(), Network: w.peers,
	})
	require.NoError(t, err)
	require.Error(t, w.s.Ready())
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- w.s.Run(ctx) }()
	t.Cleanup(func() { cancel(); require.NoError(t, <-done) })
	require.Eventually(t, func() bool { return w.s.Ready() == nil }, 10*time.Second, time.Millisecond)
	return w
}

func (w *world) publish(topic contract.GossipTopic, id, body string) {
	m, err := contract.GossipOut(topic).Outgoing([]byte(body))
	require.NoError(w.t, err)
	for _, err := range w.connect(topic.Owner()).Publish(w.t.Context(), []bus.StreamMessage{{ID: id, Outgoing: m}}) {
		require.NoError(w.t, err)
	}
}

func (w *world) outcome(topic contract.GossipTopic, outcome string) float64 {
	return testutil.ToFloat64(w.s.metrics.outgoing.WithLabelValues(string(topic), outcome))
}

func (w *world) await(topic contract.GossipTopic, outcome string) {
	w.t.Helper()
	require.Eventually(w.t, func() bool { return w.outcome(topic, outcome) > 0 }, 10*time.Second, time.Millisecond)
}

func TestRelay_PublishesLocalMessages(t *testing.T) {
	w := start(t, Config{})
	w.publish(contract.TopicTransaction, "1", "a")
	require.Equal(t, "tx:a", <-w.peers.sent)
	w.publish(contract.TopicHare3, "2", "b")
	require.Equal(t, "hare3:b", <-w.peers.sent)
	w.await(contract.TopicHare3, published)
}

func TestRelay_RetriesAfterNetworkError(t *testing.T) {
	w := start(t, Config{})
	w.peers.fail(3)
	w.publish(contract.TopicTransaction, "1", "a")
	require.Equal(t, "tx:a", <-w.peers.sent)
	require.EqualValues(t, 3, w.outcome(contract.TopicTransaction, retried))
}

func TestRelay_DropsExpiredVotes(t *testing.T) {
	w := start(t, Config{VoteTTL: time.Nanosecond})
	w.peers.fail(1)
	w.publish(contract.TopicHare3, "1", "a")
	w.await(contract.TopicHare3, expired)
	w.peers.fail(1)
	w.publish(contract.TopicATX, "2", "b") // does not expire
	require.Equal(t, "atx:b", <-w.peers.sent)
	require.Len(t, w.peers.got, 1)
}

// With a clock that is ahead of the NATS server's, each vote looks old.
func TestRelay_PublishesAVoteThatOnlyLooksOld(t *testing.T) {
	w := start(t, Config{VoteTTL: time.Nanosecond})
	w.publish(contract.TopicHare3, "1", "a")
	w.await(contract.TopicHare3, published)
}

func TestFetch_WithoutPeers(t *testing.T) {
	w := start(t, Config{})
	reply, err := bus.Request(t.Context(), w.connect(contract.ConsensusService), contract.Fetch(wire.HintATX),
		contract.FetchRequest{Hashes: make([]wire.Hash32, 3)})
	require.NoError(t, err)
	require.Equal(t, []contract.FetchOutcome{contract.FetchFailed, contract.FetchFailed, contract.FetchFailed},
		reply.Outcomes)
}

func TestNew_RequiresBus(t *testing.T) {
	_, err := New(Config{}, Deps{})
	require.ErrorContains(t, err, "Bus")
}
