package gossip

import (
	"context"
	"errors"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// votes are the topics whose messages are useless after their round.
var votes = map[contract.GossipTopic]bool{
	contract.TopicHare3: true, contract.TopicHare4: true, contract.TopicCertify: true, contract.TopicWeakCoin: true,
	contract.TopicBeaconProposal: true, contract.TopicBeaconFirstVotes: true, contract.TopicBeaconFollowVotes: true,
}

// publishQueue is the queue of each topic. A request has a batch of messages.
var publishQueue = bus.Queue{Length: 1024, Workers: 8}

// relay serves the requests to publish local messages of a topic, until ctx ends.
func (s *Service) relay(ctx context.Context, topic contract.GossipTopic) error {
	if err := s.republish(ctx, topic); err != nil {
		return err
	}
	_, err := bus.Serve(ctx, s.deps.Bus, contract.Publish(topic), publishQueue,
		func(_ context.Context, r contract.PublishRequest) (contract.PublishReply, error) {
			return s.publishAll(topic, r), nil
		})
	return err
}

// publishAll publishes messages in order, up to the first that the network refuses. The caller sends the rest again.
func (s *Service) publishAll(topic contract.GossipTopic, r contract.PublishRequest) contract.PublishReply {
	all := contract.PublishReply{Done: uint32(len(r.Messages))}
	if votes[topic] && r.RefusedFor > s.cfg.VoteTTL {
		s.deps.Log.Warn("votes expired before they were published", telemetry.KeyTopic, topic, "count", all.Done)
		s.metrics.count(topic, expired, len(r.Messages))
		health.Of(s.deps.Log).Event(health.Finding{
			Code: health.Overloaded, Subject: "Votes on " + string(topic) + " expired before they were published",
		})
		return all
	}
	for i, message := range r.Messages {
		err := s.publish(topic, message.Body)
		switch {
		case errors.Is(err, ErrTooLong): // no repeat would help, and it would hold up the messages behind it
			s.deps.Log.Error("local message dropped", telemetry.KeyTopic, topic, telemetry.KeyErr, err)
		case err != nil:
			s.metrics.count(topic, retried, len(r.Messages)-i)
			return contract.PublishReply{Done: uint32(i), Refusal: err.Error()}
		}
	}
	return all
}

// publish passes a message to the network, and then to the other replicas.
func (s *Service) publish(topic contract.GossipTopic, message []byte) error {
	if err := s.deps.Network.Publish(topic, message); err != nil {
		return err
	}
	s.metrics.spacemesh.observeLatency(topic, message, time.Now())
	s.metrics.count(topic, published, 1)
	if s.mayHaveReplicas() {
		_ = bus.Notify(s.deps.Bus, contract.GossipPublished(topic), message) // this replica has done its part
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
