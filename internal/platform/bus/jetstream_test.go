package bus_test

import (
	"testing"

	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
)

// An external server may still have the streams of release 0.4.0, which would reply to any request on their subjects.
func TestServer_WithOldStreamsStoresNothing(t *testing.T) {
	t.Parallel()
	url := plainServer(t, &natsd.Options{JetStream: true, StoreDir: t.TempDir()})
	admin, err := nats.Connect(url)
	require.NoError(t, err)
	defer admin.Close()
	js, err := jetstream.New(admin)
	require.NoError(t, err)
	old, err := js.CreateStream(t.Context(), jetstream.StreamConfig{
		Name: "OLD", Subjects: []string{"gossip.out.>", "gossip.round.>", "events.>", "stored.*.*.*"},
	})
	require.NoError(t, err)

	gossip := eventually(t, bus.Config{Service: contract.GossipService, URL: url})
	for _, topic := range contract.GossipTopics() {
		published := natstest.Published(t, gossip, topic)
		owner := eventually(t, bus.Config{Service: topic.Owner(), URL: url})
		require.NoError(t, bus.Notify(owner, contract.NewEvents(), contract.None{}))
		_, err := bus.Publish(t.Context(), owner, topic, [][]byte{{1}}, 0)
		require.NoError(t, err)
		require.Equal(t, []byte{1}, <-published)
	}
	info, err := old.Info(t.Context())
	require.NoError(t, err)
	require.Zero(t, info.State.Msgs)
}
