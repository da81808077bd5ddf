package natstest

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

// OnPublish takes the place of gossip on its connection, and calls receive with each local message of a topic.
func OnPublish(t testing.TB, gossip *bus.Conn, topic contract.GossipTopic, receive func(message []byte)) {
	t.Helper()
	_, err := bus.Serve(t.Context(), gossip, contract.Publish(topic), bus.Queue{Length: 1024},
		func(_ context.Context, r contract.PublishRequest) (contract.PublishReply, error) {
			for _, message := range r.Messages {
				receive(message.Body)
			}
			return contract.PublishReply{Done: uint32(len(r.Messages))}, nil
		})
	require.NoError(t, err)
}

// Published is OnPublish with a channel, which has room for 1,024 messages.
func Published(t testing.TB, gossip *bus.Conn, topic contract.GossipTopic) <-chan []byte {
	t.Helper()
	published := make(chan []byte, 1024)
	OnPublish(t, gossip, topic, func(message []byte) { published <- message })
	return published
}
