package beacons

import (
	"context"
	"encoding/hex"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/beacon"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// signTimeout limits the wait for signatures: a phase is longer on every network, and
// what is signed after its phase is dropped.
const signTimeout = 10 * time.Second

// Signer signs for local identities; *signer.Signer implements it.
type Signer interface {
	Sign(ctx context.Context, items []contract.SignItem) []contract.SignResult
	Prove(ctx context.Context, items []contract.VRFItem) []contract.VRFResult
}

// Publisher publishes to gossip; *bus.Conn implements it.
type Publisher interface {
	Publish(ctx context.Context, messages []bus.StreamMessage) []error
}

// Participant has what taking part in the protocol requires.
type Participant struct {
	Signer    Signer
	Publisher Publisher
	Metrics   *Metrics
}

// Metrics count the messages of local identities.
type Metrics struct {
	published, unsigned prometheus.Counter
}

// NewMetrics registers the metrics.
func NewMetrics(r prometheus.Registerer) *Metrics {
	counter := func(name, help string) prometheus.Counter {
		return metric.Counter(r, "smeshery_consensus_beacon_"+name, help)
	}
	return &Metrics{
		published: counter("messages_published_total",
			"Beacon messages of this node's identities that were published."),
		unsigned: counter("requests_unsigned_total",
			"Beacon messages that were not signed: refused, or without a reply from activation."),
	}
}

// Run drives the protocol by the clock, requests signatures for its messages and
// publishes them, until ctx ends. It returns when no request for signatures is running.
func (s *Service) Run(ctx context.Context, node Participant) error {
	group, ctx := actor.NewGroup(ctx)
	defer group.Stop()
	for {
		effects, err := s.tick(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			s.deps.Log.Error("beacon protocol failed", telemetry.KeyErr, err)
		}
		s.publish(ctx, node, effects.Publish)
		if len(effects.Sign) > 0 {
			group.Spawn(func() { s.sign(ctx, node, effects.Sign) })
		}
		at := effects.WakeAt
		if err != nil {
			// Storing the beacons is retried.
			at = s.deps.Clock.Now().Add(time.Second)
		}
		if err := s.deps.Clock.Until(ctx, at, s.notified.C()); err != nil {
			return nil
		}
	}
}

// tick ends all phases that are over, and joins their effects.
func (s *Service) tick(ctx context.Context) (all beacon.Effects, err error) {
	for ctx.Err() == nil {
		now := s.deps.Clock.Now()
		effects, e := s.step(ctx, func(p *beacon.Protocol) (beacon.Effects, error) { return p.Tick(now) })
		err = errors.Join(err, e)
		all.Publish = append(all.Publish, effects.Publish...)
		all.Sign = append(all.Sign, effects.Sign...)
		all.WakeAt = effects.WakeAt
		if e != nil || effects.WakeAt.After(s.deps.Clock.Now()) {
			break
		}
	}
	return all, err
}

// sign requests all signatures in two batches, gives them to the protocol, and publishes
// the messages that it accepts.
func (s *Service) sign(ctx context.Context, node Participant, requests []beacon.Request) {
	ctx, cancel := context.WithTimeout(ctx, signTimeout)
	defer cancel()
	signatures := collect(ctx, node.Signer, requests)
	var messages []beacon.Message
	for i, r := range requests {
		if signatures[i] == nil {
			node.Metrics.unsigned.Inc()
			continue
		}
		effects, err := s.step(ctx, func(p *beacon.Protocol) (beacon.Effects, error) {
			return p.Signed(s.deps.Clock.Now(), r, signatures[i])
		})
		if err != nil {
			s.deps.Log.Warn("beacon signature rejected", telemetry.KeySmesher, r.Node, telemetry.KeyErr, err)
		}
		messages = append(messages, effects.Publish...)
	}
	s.publish(ctx, node, messages)
}

// collect returns the signatures of each request; nil if any of them is missing.
func collect(ctx context.Context, signer Signer, requests []beacon.Request) [][][]byte {
	var proofs []contract.VRFItem
	var votes []contract.SignItem
	for _, r := range requests {
		for _, m := range r.Messages {
			if domain, vote := domainOf(r.Kind); vote {
				votes = append(votes, contract.SignItem{NodeID: r.Node, Domain: uint8(domain), Body: m})
			} else {
				proofs = append(proofs, contract.VRFItem{NodeID: r.Node, Message: m})
			}
		}
	}
	var proved []contract.VRFResult
	var signed []contract.SignResult
	if len(proofs) > 0 {
		proved = signer.Prove(ctx, proofs)
	}
	if len(votes) > 0 {
		signed = signer.Sign(ctx, votes)
	}
	out := make([][][]byte, len(requests))
	for i, r := range requests {
		all := make([][]byte, 0, len(r.Messages))
		for range r.Messages {
			if _, vote := domainOf(r.Kind); vote {
				if signed[0].Outcome == contract.Signed {
					all = append(all, signed[0].Signature[:])
				}
				signed = signed[1:]
			} else {
				if proved[0].Outcome == contract.Signed {
					all = append(all, proved[0].Proof[:])
				}
				proved = proved[1:]
			}
		}
		if len(all) == len(r.Messages) {
			out[i] = all
		}
	}
	return out
}

// domainOf returns the domain of a vote. Proposals and weak coins are VRF proofs, which
// have none.
func domainOf(k beacon.Kind) (domain signing.Domain, vote bool) {
	switch k {
	case beacon.SignFirstVote:
		return signing.BeaconFirst, true
	case beacon.SignVote:
		return signing.BeaconFollowup, true
	}
	return 0, false
}

// topics maps the protocol's topics to those of gossip.
var topics = map[string]contract.GossipTopic{
	beacon.TopicProposal:  contract.TopicBeaconProposal,
	beacon.TopicFirstVote: contract.TopicBeaconFirstVotes,
	beacon.TopicVote:      contract.TopicBeaconFollowVotes,
	beacon.TopicWeakCoin:  contract.TopicWeakCoin,
}

func (s *Service) publish(ctx context.Context, node Participant, messages []beacon.Message) {
	stored := make([]bus.StreamMessage, 0, len(messages))
	for _, m := range messages {
		out, err := contract.GossipOut(topics[m.Topic]).Outgoing(m.Bytes)
		if err != nil {
			s.deps.Log.Error("encoding beacon message failed", telemetry.KeyTopic, m.Topic, telemetry.KeyErr, err)
			continue
		}
		hash := wire.Sum([]byte(m.Topic), m.Bytes)
		stored = append(stored, bus.StreamMessage{ID: "beacon-" + hex.EncodeToString(hash[:]), Outgoing: out})
	}
	if len(stored) == 0 {
		return
	}
	for _, err := range node.Publisher.Publish(ctx, stored) {
		if err != nil {
			s.deps.Log.Warn("beacon message not published", telemetry.KeyErr, err)
			continue
		}
		node.Metrics.published.Inc()
	}
}
