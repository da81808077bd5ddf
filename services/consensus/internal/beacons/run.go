package beacons

import (
	"context"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/beacon"
	"github.com/smeshery/smeshery/pkg/signing"
)

// signTimeout limits the wait for signatures: a phase is longer on every network, and
// what is signed after its phase is dropped.
const signTimeout = 10 * time.Second

// Signer signs for local identities; *signer.Signer implements it.
type Signer interface {
	Sign(ctx context.Context, items []contract.SignItem) []contract.SignResult
	Prove(ctx context.Context, items []contract.VRFItem) []contract.VRFResult
}

// Publisher passes messages to gossip without blocking; *publisher.Publisher implements it.
type Publisher interface {
	Publish(topic contract.GossipTopic, messages ...[]byte)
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
			"Beacon messages published by this node's identities."),
		unsigned: counter("requests_unsigned_total",
			"Beacon messages not signed because activation refused or did not respond."),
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
		health.Report(ctx, s.deps.Log, "running the beacon protocol", err)
		node.publish(effects.Publish)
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
	node.publish(messages)
}

// collect returns the signatures or VRF proofs of each request's messages; nil if any of them is missing.
func collect(ctx context.Context, signer Signer, requests []beacon.Request) [][][]byte {
	proofs := requestProofs(ctx, signer, requests)
	signatures := requestSignatures(ctx, signer, requests)
	out := make([][][]byte, len(requests))
	for i, request := range requests {
		results := proofs[i]
		if _, vote := domainOf(request.Kind); vote {
			results = signatures[i]
		}
		if len(results) == len(request.Messages) {
			out[i] = append([][]byte{}, results...) // not nil, even for a request without messages
		}
	}
	return out
}

// requestProofs requests the VRF proofs for proposals and weak coins in one batch. It returns the proofs that were
// made, by the index of their request.
func requestProofs(ctx context.Context, signer Signer, requests []beacon.Request) map[int][][]byte {
	var items []contract.VRFItem
	var requestOf []int // parallel to items
	for i, request := range requests {
		if _, vote := domainOf(request.Kind); vote {
			continue
		}
		for _, message := range request.Messages {
			items = append(items, contract.VRFItem{NodeID: request.Node, Message: message})
			requestOf = append(requestOf, i)
		}
	}
	if len(items) == 0 {
		return nil
	}
	proofs := make(map[int][][]byte)
	for i, result := range signer.Prove(ctx, items) {
		if result.Outcome == contract.Signed {
			proofs[requestOf[i]] = append(proofs[requestOf[i]], result.Proof[:])
		}
	}
	return proofs
}

// requestSignatures requests the signatures for votes in one batch. It returns the signatures that were made, by the
// index of their request.
func requestSignatures(ctx context.Context, signer Signer, requests []beacon.Request) map[int][][]byte {
	var items []contract.SignItem
	var requestOf []int // parallel to items
	for i, request := range requests {
		domain, vote := domainOf(request.Kind)
		if !vote {
			continue
		}
		for _, message := range request.Messages {
			items = append(items, contract.SignItem{NodeID: request.Node, Domain: uint8(domain), Body: message})
			requestOf = append(requestOf, i)
		}
	}
	if len(items) == 0 {
		return nil
	}
	signatures := make(map[int][][]byte)
	for i, result := range signer.Sign(ctx, items) {
		if result.Outcome == contract.Signed {
			signatures[requestOf[i]] = append(signatures[requestOf[i]], result.Signature[:])
		}
	}
	return signatures
}

// domainOf returns the domain of a vote. Proposals and weak coins are VRF proofs, which
// have none.
func domainOf(k beacon.Kind) (domain signing.Domain, vote bool) {
	switch k {
	case beacon.SignFirstVote:
		return signing.BeaconFirst, true
	case beacon.SignVote:
		return signing.BeaconFollowup, true
	default:
		return 0, false
	}
}

// topics maps the protocol's topics to the topics of gossip.
var topics = map[string]contract.GossipTopic{
	beacon.TopicProposal:  contract.TopicBeaconProposal,
	beacon.TopicFirstVote: contract.TopicBeaconFirstVotes,
	beacon.TopicVote:      contract.TopicBeaconFollowVotes,
	beacon.TopicWeakCoin:  contract.TopicWeakCoin,
}

// publish passes messages to gossip.
func (p Participant) publish(messages []beacon.Message) {
	byTopic := make(map[string][][]byte)
	for _, m := range messages {
		byTopic[m.Topic] = append(byTopic[m.Topic], m.Bytes)
	}
	for topic, bodies := range byTopic {
		p.Publisher.Publish(topics[topic], bodies...)
	}
	p.Metrics.published.Add(float64(len(messages)))
}
