package beacons

import (
	"context"
	"encoding/binary"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/beacon"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Topics are the topics of Handle.
func Topics() []contract.GossipTopic {
	return []contract.GossipTopic{
		contract.TopicBeaconProposal, contract.TopicBeaconFirstVotes,
		contract.TopicBeaconFollowVotes, contract.TopicWeakCoin,
	}
}

// Handle validates messages of a topic. The protocol ignores repeats.
func (s *Service) Handle(topic contract.GossipTopic) bus.Handler[contract.PeerMessage, validation.Result] {
	name := ""
	for protocolName, gossip := range topics {
		if gossip == topic {
			name = protocolName
		}
	}
	return func(ctx context.Context, m contract.PeerMessage) (validation.Result, error) {
		now := s.deps.Clock.Now()
		// Anyone can cause this query, so it comes before the protocol's lock.
		if toss := new(wire.WeakCoinMessage); topic == contract.TopicWeakCoin && codec.Decode(m.Body, toss) == nil {
			if err := s.deps.Source.LoadNonce(ctx, toss.NodeID, toss.Epoch); err != nil {
				return validation.Result{}, err
			}
		}
		var outcome beacon.Outcome
		_, err := s.step(ctx, func(p *beacon.Protocol) (effects beacon.Effects, _ error) {
			outcome, effects = p.Handle(now, name, m.Body)
			return effects, nil
		})
		if err != nil {
			s.deps.Log.Warn("storing beacon failed; retrying", telemetry.KeyErr, err)
		}
		return validation.Of(outcome.Action, outcome.Err)
	}
}

// Fallbacks makes the beacons that the protocol cannot: for the first epoch with
// ballots, and in a standalone network for an epoch whose protocol did not run, since
// the node was down (spec 05 §18.6). It skips epochs whose beacon is known.
func (s *Service) Fallbacks(ctx context.Context, genesis wire.Hash20, first, current wire.EpochID) error {
	for _, epoch := range []wire.EpochID{first, current} {
		if _, known := s.Beacon(epoch); known || epoch < first {
			continue
		}
		value := wire.Beacon(genesis[:4])
		if epoch != first {
			var number [4]byte
			binary.LittleEndian.PutUint32(number[:], uint32(epoch))
			sum := wire.Sum(genesis[:], number[:])
			value = wire.Beacon(sum[:4])
			s.deps.Log.Warn("beacon missing after downtime; the standalone network derives one",
				telemetry.KeyEpoch, epoch)
		}
		if err := s.Fallback(ctx, epoch, value); err != nil {
			return err
		}
	}
	return nil
}
