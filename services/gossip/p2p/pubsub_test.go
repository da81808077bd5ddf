package p2p

import (
	"context"
	"encoding/binary"
	"testing"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	libnetwork "github.com/libp2p/go-libp2p/core/network"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/internal/topics"
)

type received struct {
	host  int
	topic contract.GossipTopic
	body  string
}

// line runs three hosts, of which only the middle one is connected to both others.
func line(
	t *testing.T, params network.Params, validate func(m received) validation.Result,
) (hosts []*Host, messages chan received) {
	messages = make(chan received, 64)
	var before []string
	for i := range 3 {
		c := localConfig(t, before...)
		c.Network = params
		h := listen(t, c)
		before = h.Addrs()
		hosts = append(hosts, h)
		run(t, h,
			gossip.Handlers{Validate: func(
				_ context.Context, _ string, topic contract.GossipTopic, body []byte,
			) validation.Result {
				m := received{i, topic, string(body)}
				messages <- m
				return validate(m)
			}})
	}
	for i, n := range []int{1, 2, 1} {
		requirePeers(t, hosts[i], n)
	}
	return hosts, messages
}

func accept(received) validation.Result { return validation.Result{Action: validation.Accept} }

func TestGossip_RelaysEveryTopic(t *testing.T) {
	params := network.Fastnet()
	params.Hare4.Enable = true
	hosts, messages := line(t, params, accept)
	for _, topic := range contract.GossipTopics() {
		require.NoError(t, hosts[0].Publish(topic, []byte(topic)))
		require.Equal(t, received{1, topic, string(topic)}, <-messages)
		require.Equal(t, received{2, topic, string(topic)}, <-messages)
	}
	require.Equal(t, 1, hosts[0].PubSubPeers()["/meshsub/1.2.0"])
}

// What is not accepted ends at the host that validated it. A rejection costs the connection.
func TestGossip_RelaysOnlyAccepted(t *testing.T) {
	actions := map[string]validation.Action{
		"unknown": validation.Unknown, "ignored": validation.Ignore,
		"rejected": validation.Reject, "panic": validation.Accept,
	}
	hosts, messages := line(t, network.Fastnet(), func(m received) validation.Result {
		if m.body == "panic" {
			panic("test")
		}
		if a, ok := actions[m.body]; ok {
			return validation.Result{Action: a, Rule: "test"}
		}
		return accept(m)
	})
	neverRedial(hosts[1], hosts[0])
	for _, body := range []string{"unknown", "ignored", "panic", "rejected"} {
		require.NoError(t, hosts[0].Publish(contract.TopicATX, []byte(body)))
		require.Equal(t, received{1, contract.TopicATX, body}, <-messages)
	}
	require.Eventually(t, func() bool { return len(hosts[0].Peers()) == 0 }, patience, tick)
	require.NoError(t, hosts[1].Publish(contract.TopicATX, []byte("last")))
	require.Equal(t, received{2, contract.TopicATX, "last"}, <-messages, "none of the others came first")
}

func TestPublish_ReportsWhatIsNotSent(t *testing.T) {
	c := localConfig(t)
	c.Network = network.Mainnet()
	h := listen(t, c)
	require.ErrorIs(t, h.Publish(contract.TopicATX, nil), errNotRunning)
	run(t, h, gossip.Handlers{})
	require.Eventually(t, func() bool { return h.pubsub.Load() != nil }, patience, tick)
	require.ErrorIs(t, h.Publish(contract.TopicATX, []byte("x")), errNoMesh)
	require.ErrorIs(t, h.Publish(contract.TopicWeakCoin, []byte("x")), errNoTopic, "mainnet has no beacon topics")
	require.ErrorIs(t, h.Publish(contract.TopicATX, make([]byte, c.MaxMessageSize)), gossip.ErrTooLong)
}

func TestGossip_CanBeDisabled(t *testing.T) {
	client, server := pair(t, func(c *Config) { c.DisablePubSub = true }, nil)
	require.NoError(t, server.Publish(contract.TopicATX, []byte("x")))
	protocols, err := client.libp2p.Peerstore().SupportsProtocols(server.libp2p.ID(), "/meshsub/1.1.0")
	require.NoError(t, err)
	require.Empty(t, protocols)
}

// The largest message that Publish allows reaches peers.
func TestGossip_SizeLimit(t *testing.T) {
	hosts, messages := line(t, network.Fastnet(), accept)
	body := make([]byte, hosts[0].cfg.MaxMessageSize-envelopeBytes)
	require.NoError(t, hosts[0].Publish(contract.TopicProposal, body))
	require.Len(t, (<-messages).body, len(body))
	require.Len(t, (<-messages).body, len(body))
}

func TestGossip_DropsMessagesAboveAPeersMemory(t *testing.T) {
	c := localConfig(t)
	c.MaxBytes = 6
	v := listen(t, c).newValidator(topics.Names(&c.Network), nil)
	m := &pb.Message{Topic: new(peer.TopicATX), Data: []byte("abc")}
	v.changeShares(v.topics[peer.TopicProposal], "full", &pubsub.Message{Message: m}, 1)
	for from, remaining := range map[libpeer.ID]int{"full": 0, "other": 1} {
		rpc := &pubsub.RPC{RPC: pb.RPC{Publish: []*pb.Message{m}}}
		require.NoError(t, v.inspect(from, rpc))
		require.Len(t, rpc.Publish, remaining)
	}
}

// A peer that reads nothing costs its queue and the message that is being sent.
func TestGossip_DropsWhatAPeersQueueDoesNotHold(t *testing.T) {
	const queue, sent = 2, 9
	c := localConfig(t)
	c.OutboundQueue, c.Flood = queue, true
	h := listen(t, c)
	run(t, h, gossip.Handlers{})
	requirePeers(t, h, 0)
	slow := listen(t, localConfig(t))
	slow.libp2p.SetStreamHandler(gossipProtocol, func(libnetwork.Stream) {})
	info, err := addrInfos(h.Addrs())
	require.NoError(t, err)
	require.NoError(t, slow.libp2p.Connect(t.Context(), info[0]))
	s, err := open(t.Context(), slow, h, gossipProtocol)
	require.NoError(t, err)
	topic, yes := peer.TopicATX, true
	rpc, err := proto.Marshal(&pb.RPC{Subscriptions: []*pb.RPC_SubOpts{{Topicid: &topic, Subscribe: &yes}}})
	require.NoError(t, err)
	_, err = s.Write(append(binary.AppendUvarint(nil, uint64(len(rpc))), rpc...))
	require.NoError(t, err)
	require.Eventually(t, func() bool {
		return len(h.pubsub.Load().topics[contract.TopicATX].ListPeers()) == 1
	}, patience, tick)
	for i := range sent {
		require.NoError(t, h.Publish(contract.TopicATX, append(make([]byte, 1<<20), byte(i))))
	}
	require.Eventually(t, func() bool { return testutil.ToFloat64(h.metrics.unsent) >= sent-queue-1 }, patience, tick)
}
