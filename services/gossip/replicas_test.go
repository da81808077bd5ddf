package gossip_test

import (
	"context"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/gossiptest"
)

// listener is a peer that counts the messages it receives.
type listener struct {
	mu sync.Mutex
	// received has the messages by their sender.
	received map[string]map[string]bool
}

func (l *listener) run(t *testing.T, n gossip.Network) {
	l.received = make(map[string]map[string]bool)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() {
		ended <- n.Run(ctx,
			gossip.Handlers{Validate: func(
				_ context.Context, from string, _ contract.GossipTopic, body []byte,
			) validation.Result {
				l.mu.Lock()
				defer l.mu.Unlock()
				if l.received[from] == nil {
					l.received[from] = make(map[string]bool)
				}
				l.received[from][string(body)] = true
				return validation.Result{Action: validation.Accept}
			}})
	}()
	t.Cleanup(func() { cancel(); require.NoError(t, <-ended) })
}

func (l *listener) countFrom(sender string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.received[sender])
}

// Both replicas of a node publish each message, because either may have lost its uplink without noticing. One of them
// reports whether the node is synced; the other takes over.
func TestReplicas(t *testing.T) {
	connect, hub := connections(t), new(gossiptest.Hub)
	url := storetest.URL(t, append(seedtest.Schemas(), gossip.Schema())...)
	clock := storetest.Clock(t, url)
	heard := new(listener)
	peer := hub.Join("peer")
	heard.run(t, peer)
	params := network.Fastnet()
	params.Genesis.Time = time.Now()
	stops := make(map[string]context.CancelFunc)
	var all sync.WaitGroup
	defer all.Wait()
	for _, name := range []string{"one", "two"} {
		s, err := gossip.New(gossip.Config{
			Fetch: config.Defaults().Fetch.Fetch,
			Sync: &gossip.SyncConfig{
				Network: params,
				Syncer:  settings.Syncer{Interval: time.Hour},
			},
			Process: lease.Process{Replica: name, LeaseClock: clock},
		}, gossip.Deps{
			Bus: connect(contract.GossipService), Network: hub.Join(name), DB: storetest.Open(t, url, "gossip"),
		})
		require.NoError(t, err)
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		stops[name] = cancel
		all.Go(func() { _ = s.Run(ctx) })
		require.Eventually(t, func() bool { return s.Ready() == nil }, patience, tick)
	}
	require.Eventually(t, func() bool { return len(peer.Peers()) == 2 }, patience, tick)

	const messages = 200
	activation, gateway := connect(contract.ActivationService), connect(contract.APIService)
	for i := range messages {
		_, err := bus.Publish(t.Context(), activation, contract.TopicATX, [][]byte{[]byte(strconv.Itoa(i))}, 0)
		require.NoError(t, err)
	}
	for _, replica := range []string{"one", "two"} {
		require.Eventually(t, func() bool { return heard.countFrom(replica) == messages }, patience, tick, replica)
	}

	replies := func() bool {
		_, err := bus.Request(t.Context(), activation, contract.GossipStatus(), contract.None{})
		return err == nil
	}
	clock.ElapseUntil(t, time.Second, replies)

	// The leader's machine loses its way to all peers.
	peer.Ban("one", "")
	hub.Join("two").Ban("one", "")
	clock.Elapse(lease.DefaultTTL)
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		status, err := bus.Request(t.Context(), activation, contract.GossipStatus(), contract.None{})
		require.NoError(c, err)
		require.EqualValues(c, 1, status.Peers)
		for range 20 {
			host, err := bus.Request(t.Context(), gateway, contract.Host(), contract.None{})
			require.NoError(c, err)
			require.Equal(c, "two", host.ID)
		}
	}, patience, tick)

	stops["two"]()
	clock.ElapseUntil(t, time.Second, replies)
}
