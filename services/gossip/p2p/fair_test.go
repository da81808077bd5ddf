package p2p

import (
	"context"
	"fmt"
	"io"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/services/gossip"
)

// join returns a running host whose only peer is h.
func join(t *testing.T, h *Host) *Host {
	c := localConfig(t, h.Addrs()...)
	c.Flood = true
	other := listen(t, c)
	run(t, other, gossip.Handlers{})
	require.Eventually(t, func() bool {
		p := other.pubsub.Load()
		return p != nil && len(p.topics[contract.TopicProposal].ListPeers()) == 1
	}, patience, tick)
	return other
}

// hanging returns a handler that replies at once, except to the request 1, which never ends.
func hanging(started *atomic.Int64) map[string]gossip.ServeFunc {
	return map[string]gossip.ServeFunc{"a/1": func(ctx context.Context, _ string, request []byte, w io.Writer) error {
		started.Add(1)
		if len(request) == 1 {
			<-ctx.Done()
		}
		return fetch.WriteResponse(w, []byte("done"), nil)
	}}
}

func TestServer_OthersDoNotFillItsQueue(t *testing.T) {
	const queue, attackers = 4, 3
	var started atomic.Int64
	honest, server := pair(t, func(c *Config) {
		c.Requests.Servers = map[string]peer.Rate{"a/1": {Queue: queue, Requests: 1, Interval: 1}}
	}, hanging(&started))
	for range attackers {
		attacker := join(t, server)
		for range queue {
			s, err := open(t.Context(), attacker, server, "a/1")
			require.NoError(t, err)
			_, err = s.Write([]byte{1, 1})
			require.NoError(t, err)
		}
	}
	require.Eventually(t, func() bool {
		dropped := testutil.ToFloat64(server.metrics.dropped.WithLabelValues("a/1"))
		return started.Load()+int64(dropped) == queue*attackers
	}, patience, tick)
	_, err := ask(honest, server, nil)
	require.NoError(t, err)
}

// A stream that is reset, or filled with bytes that nothing would read, loses its place and uses no turn.
func TestServer_DropsAbandonedRequests(t *testing.T) {
	var started atomic.Int64
	client, server := pair(t, func(c *Config) {
		c.Requests.Servers = map[string]peer.Rate{"a/1": {Queue: 100, Requests: 1, Interval: time.Minute}}
	}, nil)
	a := server.newServer("a/1", hanging(&started)["a/1"])
	a.start(t.Context())
	_, err := ask(client, server, nil)
	require.NoError(t, err)
	queued := func(n int) func() bool {
		return func() bool {
			a.mu.Lock()
			defer a.mu.Unlock()
			return len(a.queue.held) == n
		}
	}
	require.Eventually(t, queued(0), patience, tick)
	s, err := open(t.Context(), client, server, "a/1")
	require.NoError(t, err)
	_, _ = s.Write(make([]byte, 2*peer.MaxRequest))
	dropped := func(n float64) func() bool {
		return func() bool { return testutil.ToFloat64(server.metrics.dropped.WithLabelValues("a/1")) == n }
	}
	require.Eventually(t, dropped(1), patience, tick)

	s, err = open(t.Context(), client, server, "a/1")
	require.NoError(t, err)
	_, err = s.Write([]byte{0})
	require.NoError(t, err)
	require.Eventually(t, queued(1), patience, tick)
	require.NoError(t, s.Reset())
	require.Eventually(t, dropped(2), patience, tick)
	require.EqualValues(t, 1, started.Load())
}

// One peer sends more messages than may be in validation, and none of them ever ends. It also is the first
// to deliver two honest messages: one waits behind its own, and the other is above its share.
func TestGossip_SlowMessagesDelayNoOtherPeer(t *testing.T) {
	const limit, topic = 64, contract.TopicCertify
	c := localConfig(t)
	c.Throttle = limit
	victim := listen(t, c)
	var slow atomic.Int64
	validated := make(chan string, 3)
	run(t, victim, gossip.Handlers{
		Validate: func(ctx context.Context, _ string, _ contract.GossipTopic, body []byte) validation.Result {
			if body[0] == 's' {
				slow.Add(1)
				<-ctx.Done()
			} else {
				validated <- string(body)
			}
			return validation.Result{Action: validation.Ignore}
		},
	})
	attacker, honest := join(t, victim), join(t, victim)
	sent := 0
	send := func(body string) {
		require.NoError(t, attacker.Publish(topic, []byte(body)))
		sent++
		require.Eventually(t, func() bool { // one by one, so that the limits are exact
			throttled := testutil.ToFloat64(victim.metrics.messages.WithLabelValues(string(topic), throttled))
			return inValidation(victim, topic)+int(throttled) == sent
		}, patience, tick)
	}
	for i := range limit + 1 {
		send(fmt.Sprint("slow ", i))
		if i == limit/4 {
			send("waiting")
		}
	}
	send("dropped")
	for _, body := range []string{"waiting", "dropped", "new"} {
		require.NoError(t, honest.Publish(topic, []byte(body)))
		select {
		case got := <-validated:
			require.Equal(t, body, got)
		case <-time.After(patience):
			require.Fail(t, "message not validated", body)
		}
	}
	require.EqualValues(t, width(topic), slow.Load(), "workers of the topic's owner that the attacker occupies")
}
