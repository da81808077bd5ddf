package gossiptest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/services/gossip"
)

const (
	protocol = "test/1"
	patience = 20 * time.Second
)

// received is a message that a node has received.
type received struct {
	node  int
	peer  string
	topic contract.GossipTopic
	body  string
}

type network struct {
	nodes    []gossip.Network
	received chan received
}

// TestNetwork tests an implementation of gossip.Network. connect returns n networks that connect to
// each other when they run; n is at most limit.
func TestNetwork(t *testing.T, limit int, connect func(t *testing.T, n int) []gossip.Network) {
	t.Run("no peers", func(t *testing.T) { testNoPeers(t, start(t, connect(t, 1))) })
	if limit >= 3 {
		t.Run("messages", func(t *testing.T) { testMessages(t, start(t, connect(t, 3))) })
		t.Run("requests", func(t *testing.T) { testRequests(t, start(t, connect(t, 2))) })
	}
}

// start runs the nodes until the test ends. They must stop with their context.
func start(t *testing.T, nodes []gossip.Network) *network {
	w := &network{nodes: nodes, received: make(chan received, 64)}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, len(nodes))
	for i, n := range nodes {
		h := gossip.Handlers{
			Validate: func(_ context.Context, peer string, topic contract.GossipTopic, body []byte) validation.Result {
				w.received <- received{i, peer, topic, string(body)}
				return validation.Result{Action: validation.Accept}
			},
			Serve: map[string]gossip.ServeFunc{protocol: serve},
		}
		go func() { ended <- n.Run(ctx, h) }()
	}
	t.Cleanup(func() {
		cancel()
		for range nodes {
			select {
			case err := <-ended:
				require.NoError(t, err)
			case <-time.After(patience):
				require.Fail(t, "Run did not return after its context had ended")
			}
		}
	})
	for _, n := range nodes {
		require.Eventually(t, func() bool { return len(n.Peers()) == len(nodes)-1 }, patience, time.Millisecond)
	}
	return w
}

// publish publishes a message of the first node. Like a service, it retries while the
// network is not ready.
func (w *network) publish(t *testing.T, topic contract.GossipTopic, body string) {
	require.Eventually(t, func() bool { return w.nodes[0].Publish(topic, []byte(body)) == nil }, patience,
		time.Millisecond)
}

// serve replies with the request. The reply to "slow" never comes; after that to "partial"
// the handler fails.
func serve(ctx context.Context, _ string, request []byte, response io.Writer) error {
	if string(request) == "slow" {
		<-ctx.Done()
		return ctx.Err()
	}
	_, err := fmt.Fprintf(response, "reply to %s", request)
	if string(request) == "partial" {
		return errors.New("test")
	}
	return err
}

// request sends a request from the first node.
func (w *network) request(ctx context.Context, peer, protocol, request string) (reply string, err error) {
	err = w.nodes[0].Request(ctx, peer, protocol, []byte(request), func(response io.Reader) error {
		raw, err := io.ReadAll(response)
		reply = string(raw)
		return err
	})
	return reply, err
}

func testNoPeers(t *testing.T, w *network) {
	w.publish(t, contract.TopicATX, "a")
	require.Empty(t, w.nodes[0].Peers())
	_, err := w.request(t.Context(), "12D3KooWNobody", protocol, "x")
	require.ErrorIs(t, err, gossip.ErrNotConnected)
	require.Empty(t, w.received, "a node does not receive what it publishes")
}

func testMessages(t *testing.T, w *network) {
	sent := []received{{topic: contract.TopicATX, body: "a"}, {topic: contract.TopicHare3, body: "b"}}
	for _, m := range sent {
		w.publish(t, m.topic, m.body)
	}
	var got []received
	for range 2 * len(sent) {
		select {
		case m := <-w.received:
			require.Contains(t, w.nodes[m.node].Peers(), m.peer)
			m.peer = ""
			got = append(got, m)
		case <-time.After(patience):
			require.Fail(t, "messages are missing", "got %v", got)
		}
	}
	require.ElementsMatch(t, []received{
		{node: 1, topic: contract.TopicATX, body: "a"}, {node: 2, topic: contract.TopicATX, body: "a"},
		{node: 1, topic: contract.TopicHare3, body: "b"}, {node: 2, topic: contract.TopicHare3, body: "b"},
	}, got)
}

func testRequests(t *testing.T, w *network) {
	peer := w.nodes[0].Peers()[0]
	for _, text := range []string{"x", "partial"} {
		reply, err := w.request(t.Context(), peer, protocol, text)
		require.NoError(t, err)
		require.Equal(t, "reply to "+text, reply)
	}
	_, err := w.request(t.Context(), peer, "unknown/1", "x")
	require.Error(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	_, err = w.request(ctx, peer, protocol, "slow")
	require.True(t, errors.Is(err, context.DeadlineExceeded), "%v", err)
}
