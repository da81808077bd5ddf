package gossip

import (
	"context"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// votes are the topics whose messages are useless after their round.
var votes = map[contract.GossipTopic]bool{
	contract.TopicHare3: true, contract.TopicHare4: true, contract.TopicCertify: true, contract.TopicWeakCoin: true,
	contract.TopicBeaconProposal: true, contract.TopicBeaconFirstVotes: true, contract.TopicBeaconFollowVotes: true,
}

// ackWait is how long a frozen replica keeps a message. A vote must reach another replica within its TTL, and a
// message that is published twice does no harm.
const ackWait = 2 * time.Second

// Of each topic, so many messages are published at a time. One that the network refuses returns after a delay.
const publishers, redeliveryDelay = 64, 250 * time.Millisecond

// relay publishes local messages of a topic until ctx ends.
func (s *Service) relay(ctx context.Context, topic contract.GossipTopic) error {
	if err := s.republish(ctx, topic); err != nil {
		return fmt.Errorf("gossip %s: %w", topic, err)
	}
	err := bus.Consume(ctx, s.deps.Bus, contract.GossipOut(topic), bus.ConsumerConfig{
		Durable: "gossip-" + string(topic), Workers: publishers,
		MaxAckPending: 16 * publishers, RedeliveryDelay: redeliveryDelay, AckWait: s.ackWait,
	}, func(_ context.Context, d bus.Delivery[[]byte]) error { return s.publish(topic, &d) })
	if err != nil {
		return fmt.Errorf("gossip %s: %w", topic, err)
	}
	return nil
}

// publish publishes a message to the network. If it returns an error, the message is redelivered.
func (s *Service) publish(topic contract.GossipTopic, d *bus.Delivery[[]byte]) error {
	// The attempts measure the time, because the clocks of this machine and of the NATS server may differ.
	triedFor := time.Duration(d.Attempt-1) * redeliveryDelay
	if votes[topic] && triedFor > s.cfg.VoteTTL {
		s.deps.Log.Warn("vote expired before it was published", telemetry.KeyTopic, topic, "attempts", d.Attempt)
		s.metrics.count(topic, expired)
		return nil
	}
	if err := s.deps.Network.Publish(topic, d.Message); err != nil {
		s.metrics.count(topic, retried)
		return err
	}
	s.metrics.spacemesh.observeLatency(topic, d.Message, time.Now())
	s.metrics.count(topic, published)
	if s.mayHaveReplicas() {
		_ = bus.Notify(s.deps.Bus, contract.GossipPublished(topic), d.Message) // this replica has done its part
	}
	return nil
}

// republishQueue has room for a round of hare of a large node.
var republishQueue = bus.Queue{Length: 1 << 14, Bytes: 16 << 20}

// republish also publishes what any replica has published, until ctx ends. A replica cannot tell that its message has
// arrived: when its uplink is cut, its peers stay connected for more than half a minute. The network drops the messages
// that this replica has published already.
func (s *Service) republish(ctx context.Context, topic contract.GossipTopic) error {
	if !s.mayHaveReplicas() {
		return nil
	}
	_, err := bus.Subscribe(ctx, s.deps.Bus, contract.GossipPublished(topic), republishQueue,
		func(_ context.Context, message []byte) {
			_ = s.deps.Network.Publish(topic, message) // it fails while this replica has no peers
		})
	return err
}
