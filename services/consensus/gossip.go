package consensus

import (
	"context"
	"errors"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/beacons"
)

// proposalWorkers mostly wait for a transaction, which stores the ballots of all of them. None waits for
// a peer.
const proposalWorkers = 128

// subscribe joins the queue groups of everything that a leader serves. A full queue
// replies busy and never blocks.
func (t *leadership) subscribe(ctx context.Context) (subs []*bus.Subscription, err error) {
	add := func(sub *bus.Subscription, e error) {
		err = errors.Join(err, e)
		if e == nil {
			subs = append(subs, sub)
		}
	}
	subs, err = t.serve(ctx, t.engine, t.trust, t.isBootstrapFailing)
	c := t.deps.Bus
	proposals := bus.Queue{Length: queueLength, Workers: proposalWorkers}
	votes := bus.Queue{Length: queueLength, Workers: 2}
	// These workers wait for hare's one goroutine.
	sessions := bus.Queue{Length: queueLength, Workers: 64}
	add(bus.Serve(ctx, c, contract.GossipIn(contract.TopicProposal), proposals, t.proposal))
	add(bus.Serve(ctx, c, contract.SyncIn(wire.HintProposal), proposals,
		func(ctx context.Context, o contract.FetchedObject) (validation.Result, error) {
			return t.engine.SyncedProposal(ctx, t.proposals, o)
		}))
	for _, topic := range []contract.GossipTopic{contract.TopicHare3, contract.TopicHare4} {
		add(bus.Serve(ctx, c, contract.GossipIn(topic), sessions,
			func(ctx context.Context, m contract.PeerMessage) (validation.Result, error) {
				// The witness looks for signatures of local identities, to detect another node with the same keys.
				t.witness.Hare(m.Body, topic == contract.TopicHare4)
				return t.hareDriver.Handle(ctx, topic, m)
			}))
	}
	add(bus.Serve(ctx, c, contract.ServeFullList(), votes, t.hareDriver.Serve))
	add(bus.Serve(ctx, c, contract.GossipIn(contract.TopicCertify), votes, t.blockWorker.Handle))
	for _, topic := range beacons.Topics() {
		add(bus.Serve(ctx, c, contract.GossipIn(topic), votes, t.beacons.Handle(topic)))
	}
	return subs, err
}

// proposal validates and stores a proposal. A repeat is ignored as known.
func (t *leadership) proposal(ctx context.Context, m contract.PeerMessage) (validation.Result, error) {
	t.witness.Proposal(m.Body)
	if !t.listening.Load() {
		return validation.Result{Action: validation.Ignore, Rule: "not_listening"}, nil
	}
	t.awaitLayer(ctx, m.Body)
	return t.engine.GossipedProposal(ctx, t.proposals, m)
}

// maxEarly is for how long a proposal waits for its layer: a peer's clock may be ahead, and gossip
// does not deliver a message twice.
const maxEarly = time.Second

// awaitLayer waits for the layer of a proposal that starts soon.
func (t *leadership) awaitLayer(ctx context.Context, raw []byte) {
	var layer wire.LayerID // the first field
	if _, err := codec.DecodePrefix(raw, &layer); err != nil {
		return
	}
	if start := t.calendar.Start(layer); start.Sub(t.clock.Now()) < maxEarly {
		_ = t.clock.Sleep(ctx, start) // a proposal is too early if ctx ends first
	}
}

// fullListAttempts is enough to reach the one among a few replicas of gossip that is connected to a peer.
const fullListAttempts = 16

// requestFullList requests the list of a compact hare message from the peer that sent it.
func (t *leadership) requestFullList(ctx context.Context, peer string, message wire.Hash32) (list []byte, err error) {
	request := contract.PeerMessage{Peer: peer, Body: message[:]}
	for range fullListAttempts {
		list, err = bus.Request(ctx, t.deps.Bus, contract.RequestFullList(), request)
		if !errors.Is(err, bus.NotFound) {
			break
		}
	}
	return list, err
}
