package bus_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/cabletest"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
)

// A machine that loses power does not close its connections. Requests must reach other
// replicas, and clients must reconnect.
func TestConn_DeadConnections(t *testing.T) {
	t.Parallel()
	const ping = time.Second // the client fails if a ping overtakes the reply to its handshake
	p := natstest.New(t, t.TempDir())
	p.Configure(t, "ping_interval: %q", ping)
	runProgram(t, p)
	through := func(service string) (*bus.Conn, *cabletest.Cable) {
		cable := cabletest.New(t, strings.TrimPrefix(p.URL, "nats://"))
		c, err := bus.Connect(bus.Config{
			Service: service, URL: "nats://" + cable.Addr().String(), Credentials: p.Credentials, Ping: ping,
		}, bus.Deps{})
		require.NoError(t, err)
		t.Cleanup(c.Close)
		return c, cable
	}
	serve := func(c *bus.Conn) {
		_, err := bus.Serve(t.Context(), c, contract.GossipIn(contract.TopicATX), queue, accept)
		require.NoError(t, err)
	}
	dead, owners := through(contract.ActivationService)
	caller, callers := through(contract.GossipService)
	serve(dead)
	serve(connectTo(t, p, contract.ActivationService))
	call := func(timeout time.Duration) error {
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		defer cancel()
		_, err := bus.Request(ctx, caller, contract.GossipIn(contract.TopicATX),
			contract.PeerMessage{Peer: "p", Body: []byte("x")})
		return err
	}
	require.NoError(t, call(time.Minute))
	for _, cable := range []*cabletest.Cable{owners, callers} {
		cable.Cut()
		require.Eventually(t, func() bool {
			for range 20 { // each goes to any member
				if call(200*time.Millisecond) != nil {
					return false
				}
			}
			return true
		}, 20*time.Second, 10*time.Millisecond)
	}
}

// A leader that wakes up has lost its connection and its lease at once. The server must not send it
// half of its successor's requests.
func TestDrain_WhileReconnecting(t *testing.T) {
	t.Parallel()
	p := natstest.New(t, t.TempDir())
	stop := runProgram(t, p)
	old := connectTo(t, p, contract.ActivationService)
	sub, err := bus.Serve(t.Context(), old, contract.GossipIn(contract.TopicATX), queue, accept)
	require.NoError(t, err)
	stop()
	require.Eventually(t, func() bool { return old.Ready() != nil }, 20*time.Second, time.Millisecond)

	var draining sync.WaitGroup
	draining.Go(func() { sub.Drain(t.Context()) })
	runProgram(t, p)
	draining.Wait()
	// It returns when the server has all subscriptions.
	_, err = bus.Serve(t.Context(), old, contract.GossipIn(contract.TopicMalfeasance), queue, accept)
	require.NoError(t, err)
	_, err = bus.Request(t.Context(), connectTo(t, p, contract.GossipService), contract.GossipIn(contract.TopicATX),
		contract.PeerMessage{Peer: "p"})
	require.ErrorIs(t, err, bus.Unavailable)
}
