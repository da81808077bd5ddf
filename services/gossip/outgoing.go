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
	if age := time.Since(d.Stored); votes[topic] && age > s.cfg.VoteTTL {
		s.deps.Log.Warn("vote expired before it was published", telemetry.KeyTopic, topic, "age", age)
		s.metrics.count(topic, expired)
		return nil
	}
	if err := s.deps.Network.Publish(topic, d.Message); err != nil {
		s.metrics.count(topic, retried)
		return err
	}
	s.metrics.spacemesh.observeLatency(topic, d.Message, time.Now())
	s.metrics.count(topic, published)
	return nil
}
