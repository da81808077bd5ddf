package bus_test

import (
	"context"
	"errors"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
)

// While the disk is full, only the stream in memory accepts messages. When there is space
// again, all do without a restart, and no stored message is lost.
func TestServer_DiskFull(t *testing.T) {
	needs.Root(t)
	disk := smalldisk.New(t, 2000) // JetStream reserves what its streams may need
	s, err := bus.StartServer(bus.ServerConfig{Name: "test", StoreDir: disk.Dir})
	require.NoError(t, err)
	t.Cleanup(s.Stop)
	gossip := connect(t, s, contract.GossipService)
	owners := map[string]*bus.Conn{
		contract.ActivationService: connect(t, s, contract.ActivationService),
		contract.ConsensusService:  connect(t, s, contract.ConsensusService),
	}

	put := func(topic contract.GossipTopic, body string) error {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		out, err := contract.GossipOut(topic).Outgoing([]byte(body))
		require.NoError(t, err)
		return errors.Join(owners[topic.Owner()].Publish(ctx, []bus.StreamMessage{{ID: body, Outgoing: out}})...)
	}
	require.NoError(t, put(contract.TopicATX, "before"))
	proposals := consume(t, gossip, contract.TopicProposal)
	disk.Fill()
	require.ErrorIs(t, put(contract.TopicATX, string(make([]byte, 10_000))), bus.DeadlineExceeded)
	require.NoError(t, put(contract.TopicProposal, "urgent"))
	require.Equal(t, "urgent", <-proposals)

	disk.Free()
	require.Eventually(t, func() bool { return put(contract.TopicATX, "after") == nil }, 20*time.Second,
		10*time.Millisecond)
	atxs := consume(t, gossip, contract.TopicATX)
	require.Equal(t, "before", <-atxs)
	require.Equal(t, "after", <-atxs)
	require.NoError(t, put(contract.TopicProposal, "next"))
	require.Equal(t, "next", <-proposals) // by the consumer from before
}

// consume returns a channel with the messages of a topic.
func consume(t *testing.T, c *bus.Conn, topic contract.GossipTopic) <-chan string {
	ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
	ended, got := make(chan error, 1), make(chan string, 16)
	go func() {
		ended <- bus.Consume(ctx, c, contract.GossipOut(topic), bus.ConsumerConfig{Durable: string(topic)},
			func(_ context.Context, d bus.Delivery[[]byte]) error {
				got <- string(d.Message)
				return nil
			})
	}()
	t.Cleanup(func() {
		cancel()
		require.NoError(t, <-ended)
	})
	return got
}

// A restarted server has lost its streams in memory, and their consumers. The connection that
// created them does it again.
func TestConn_RestoresStreamsOfARestartedServer(t *testing.T) {
	p := natstest.New(t, t.TempDir())
	stop := runProgram(t, p)
	creator, gossip, owner := connectTo(t, p, contract.ActivationService), connectTo(t, p, contract.GossipService),
		connectTo(t, p, contract.ConsensusService)
	require.NoError(t, bus.EnsureStreams(t.Context(), creator))
	proposals := consume(t, gossip, contract.TopicProposal)
	put := func(body string) error {
		out, err := contract.GossipOut(contract.TopicProposal).Outgoing([]byte(body))
		require.NoError(t, err)
		return errors.Join(owner.Publish(t.Context(), []bus.StreamMessage{{ID: body, Outgoing: out}})...)
	}
	require.NoError(t, put("before"))
	require.Equal(t, "before", <-proposals)

	stop()
	runProgram(t, p)
	require.Eventually(t, func() bool { return put("after") == nil }, 20*time.Second, 10*time.Millisecond)
	require.Equal(t, "after", <-proposals)
}

func TestServer_DirectoryDeleted(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	dir := t.TempDir()
	s, err := bus.StartServer(bus.ServerConfig{StoreDir: dir})
	require.NoError(t, err)
	t.Cleanup(s.Stop)
	owner := connect(t, s, contract.ActivationService)
	require.NoError(t, os.RemoveAll(dir))
	for i := range 40 { // more than the open file takes
		messages := []bus.StreamMessage{stored(t, strconv.Itoa(i), string(make([]byte, 256<<10)))}
		await(t, "the stream stores", func() bool { return owner.Publish(t.Context(), messages)[0] == nil })
	}
}
