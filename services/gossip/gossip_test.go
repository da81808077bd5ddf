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
	"github.com/smeshery/smeshery/internal/platform/slicesx"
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

const tooLong = "too long"

func (p *peers) fail(times int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.failures = times
}

func (p *peers) Publish(topic contract.GossipTopic, body []byte) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if string(body) == tooLong {
		return ErrTooLong
	}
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
	server, err := bus.StartServer(bus.ServerConfig{Name: "test"})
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

// publish returns how many of the messages gossip is done with.
func (w *world) publish(topic contract.GossipTopic, refusedFor time.Duration, bodies ...string) (int, error) {
	messages := slicesx.Map(bodies, func(body *string) []byte { return []byte(*body) })
	return bus.Publish(w.t.Context(), w.connect(topic.Owner()), topic, messages, refusedFor)
}

func (w *world) outcome(topic contract.GossipTopic, outcome string) float64 {
	return testutil.ToFloat64(w.s.metrics.outgoing.WithLabelValues(string(topic), outcome))
}

func (w *world) requirePublished(topic contract.GossipTopic, refusedFor time.Duration, bodies ...string) {
	w.t.Helper()
	done, err := w.publish(topic, refusedFor, bodies...)
	require.NoError(w.t, err)
	require.Len(w.t, bodies, done)
}

func TestRelay_PublishesLocalMessages(t *testing.T) {
	w := start(t, Config{})
	w.requirePublished(contract.TopicTransaction, 0, "a", "b")
	w.requirePublished(contract.TopicHare3, 0, "c")
	require.Equal(t, []string{"tx:a", "tx:b", "hare3:c"}, []string{<-w.peers.sent, <-w.peers.sent, <-w.peers.sent})
	require.EqualValues(t, 1, w.outcome(contract.TopicHare3, published))
}

func TestRelay_ReportsWhatTheNetworkRefuses(t *testing.T) {
	w := start(t, Config{})
	w.peers.fail(1)
	done, err := w.publish(contract.TopicTransaction, 0, "a", "b")
	require.ErrorIs(t, err, bus.ErrRefused)
	require.Zero(t, done)
	require.Empty(t, w.peers.sent)
	require.EqualValues(t, 2, w.outcome(contract.TopicTransaction, retried))
}

func TestRelay_DropsExpiredVotes(t *testing.T) {
	w := start(t, Config{})
	w.requirePublished(contract.TopicHare3, 11*time.Second, "expired")
	require.EqualValues(t, 1, w.outcome(contract.TopicHare3, expired))
	w.requirePublished(contract.TopicHare3, 9*time.Second, "in time")
	w.requirePublished(contract.TopicProposal, time.Minute, "no vote")
	require.Equal(t, []string{"hare3:in time", "proposal:no vote"}, []string{<-w.peers.sent, <-w.peers.sent})
}

func TestRelay_PassesAMessageThatIsTooLong(t *testing.T) {
	w := start(t, Config{})
	w.requirePublished(contract.TopicATX, 0, tooLong, "next")
	require.Equal(t, "atx:next", <-w.peers.sent)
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
