package publisher_test

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/consensus/internal/publisher"
)

func start(t *testing.T) (_ *publisher.Publisher, gossip *bus.Conn) {
	memory := bus.NewMemory()
	connect := func(service string) *bus.Conn {
		c, err := memory.Connect(service, bus.Deps{})
		require.NoError(t, err)
		t.Cleanup(c.Close)
		return c
	}
	p := publisher.New(connect(contract.ConsensusService), slog.New(slog.DiscardHandler), publisher.NewMetrics(nil))
	t.Cleanup(p.Stop)
	return p, connect(contract.GossipService)
}

func TestPublish_WaitsForGossipWithMainnetsTimes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, gossip := start(t)
		p.Publish(contract.TopicHare3, []byte("too old"))
		time.Sleep(5 * time.Minute)
		p.Publish(contract.TopicHare3, []byte("a"), []byte("b"))
		// A proposal is of use until the preround, and a vote for its round.
		hare := network.Mainnet().Hare3
		time.Sleep(hare.PreroundDelay + 2*hare.RoundDuration)
		published := natstest.Published(t, gossip, contract.TopicHare3)
		time.Sleep(time.Second)
		require.Len(t, published, 2)
		require.Equal(t, "ab", string(<-published)+string(<-published))
	})
}

func TestPublish_RepeatsWhatTheNetworkHasRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, gossip := start(t)
		requests := make(chan contract.PublishRequest, 8)
		_, err := bus.Serve(t.Context(), gossip, contract.Publish(contract.TopicHare3), bus.Queue{Length: 8},
			func(_ context.Context, r contract.PublishRequest) (contract.PublishReply, error) {
				requests <- r
				return contract.PublishReply{Done: 1}, nil
			})
		require.NoError(t, err)
		p.Publish(contract.TopicHare3, []byte("a"), []byte("b"))
		p.Stop() // it waits for them
		require.Len(t, requests, 2)
		require.Zero(t, (<-requests).RefusedFor)
		repeat := <-requests
		require.Equal(t, []contract.ProtocolObject{{Body: []byte("b")}}, repeat.Messages)
		require.Positive(t, repeat.RefusedFor)
	})
}
