package gossip

import (
	"context"
	"errors"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// completeTimeout limits how long a message waits for the objects that it refers to.
const completeTimeout = 30 * time.Second

// validate has the owner of a topic validate and store a message of a peer. After an internal error
// the result is Unknown, so that the peer is not penalised.
func (s *Service) validate(
	ctx context.Context, peer string, topic contract.GossipTopic, body []byte,
) (r validation.Result) {
	defer func(arrived time.Time) { s.metrics.spacemesh.countValidated(topic, body, arrived, r.Action) }(time.Now())
	// State would validate it by old accounts (spec 08 §4.2). The other owners know whether the node is synced.
	if topic == contract.TopicTransaction && s.catchingUp() {
		return validation.Result{Action: validation.Ignore, Rule: "not_listening"}
	}
	m := contract.PeerMessage{Peer: peer, Body: body}
	submit := func() (validation.Result, error) {
		return bus.Request(ctx, s.deps.Bus, contract.GossipIn(topic), m)
	}
	complete := submit
	if topic == contract.TopicATX || topic == contract.TopicProposal {
		complete = func() (validation.Result, error) {
			ctx, cancel := context.WithTimeout(ctx, completeTimeout)
			defer cancel()
			return s.fetcher.Complete(ctx, peer, topic, submit)
		}
	}
	r, err := complete()
	if err != nil {
		if !errors.Is(ctx.Err(), context.Canceled) { // gossip is stopping
			s.deps.Log.Warn("gossip validation failed", telemetry.KeyTopic, topic, telemetry.KeyPeer, peer,
				telemetry.KeyReason, err) // a flood fills the queues
		}
		return validation.Result{}
	}
	// A replica passes on only what the node has accepted, so the owner knows the message and ignores it. But that
	// replica may have lost its uplink, and then only this one can bring the message to the network.
	if r.Action == validation.Ignore && s.isReplica(peer) {
		return validation.Result{Action: validation.Accept}
	}
	if r.Action != validation.Accept {
		s.deps.Log.Debug("message not accepted", telemetry.KeyTopic, topic, telemetry.KeyPeer, peer,
			"rule", r.Rule, "detail", r.Detail)
	}
	return r
}

// catchingUp reports whether the node is still syncing. A standby can tell that only by the progress of consensus.
func (s *Service) catchingUp() bool {
	if syncer := s.syncer.Load(); syncer != nil {
		return !syncer.Status().Listening
	}
	if s.election == nil {
		return false
	}
	progress, known := s.progress.Latest()
	return !known || progress.Processed+wire.LayerID(s.cfg.Sync.Threshold) < progress.Current
}
