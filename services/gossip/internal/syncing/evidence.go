package syncing

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/wire"
)

var (
	errOwnReplica = errors.New("the peer is a replica of this node")
	errNoWitness  = errors.New("the node receives the ballots of the network, but no peer of this replica has them")
)

// turnoutSummary is what the status needs of the latest turnout.
type turnoutSummary struct{ hasNoOthers, inNetwork, silent bool }

// recentLayers returns the layers whose turnout counts now. ok is false before the network's first ballots.
func (s *Syncer) recentLayers() (layers contract.TurnoutRequest, ok bool) {
	layers.First, layers.Last, ok = catchup.TurnoutLayers(s.current(), s.cfg.Network.EffectiveGenesis())
	return layers, ok
}

// readTurnout asks consensus for the ballots of some layers.
func (s *Syncer) readTurnout(ctx context.Context, layers contract.TurnoutRequest) (catchup.Turnout, error) {
	reply, err := bus.Request(ctx, s.deps.Bus, contract.Turnout(), layers)
	if err != nil {
		return catchup.Turnout{}, fmt.Errorf("%w: %w", errNoConsensus, err)
	}
	turnout := catchup.Turnout{Local: reply.Local, Others: reply.Others}
	for _, b := range reply.Ballots {
		turnout.Ballots = append(turnout.Ballots, catchup.WeightedBallot(b))
	}
	return turnout, nil
}

// updateTurnout brings the turnout in the status up to date. A node that is in the network, and has missed no gossip
// since a witness has listed the ATXs, also records that no witness must list the past epochs again.
func (s *Syncer) updateTurnout(ctx context.Context) error {
	layers, ok := s.recentLayers()
	if !ok {
		return nil
	}
	turnout, err := s.readTurnout(ctx, layers)
	if err != nil {
		return err
	}
	witnessed := false
	s.update(func() {
		s.turnout = turnoutSummary{
			hasNoOthers: turnout.HasNoOthers(),
			inNetwork:   turnout.InNetwork(),
			silent:      turnout.Silent() && s.lastComplete >= layers.First, // otherwise it is this node that lags
		}
		s.view.Voting, s.view.Absent = turnout.Shares()
		if s.turnout.silent { // the node may be cut off together with its peers, and then misses ATXs
			s.retract(coverageWitnessed)
		}
		witnessed = s.coverage == coverageWitnessed
	})
	if !witnessed || !turnout.InNetwork() {
		return nil
	}
	return s.deps.Witnesses.RecordEpochs(ctx, 0, s.lastSettledEpoch(layers.First))
}

// followTurnout updates the turnout a few times in each layer in which the node receives gossip, until ctx ends.
func (s *Syncer) followTurnout(ctx context.Context) {
	for range actor.Every(ctx, max(s.cfg.Network.LayerDuration/4, time.Second)) {
		if !s.Status().Listening {
			continue
		}
		if err := s.updateTurnout(ctx); err != nil && ctx.Err() == nil {
			s.deps.Log.Debug("updating the turnout failed", telemetry.KeyErr, err)
		}
	}
}

// standing is what the recent ballots show of a peer.
type standing int

const (
	// standingUnknown: the node has no ballots by which it could tell.
	standingUnknown standing = iota
	// standingStale: the peer lacks ballots that the node has, or has been no witness less than a layer ago.
	standingStale
	standingWitness
)

// standingOf finds out whether a peer is a witness. A stale peer that returns to the network gets the ballots before
// the ATXs of the current epoch, and it may get them from another replica of this node. So a peer that was no witness
// becomes one only after a layer. In that time it catches up, or the replica with the better peers takes over.
func (s *Syncer) standingOf(ctx context.Context, from peer.ID) (standing, error) {
	if err := s.checkNotReplica(ctx, from); err != nil {
		return standingUnknown, err
	}
	byBallots, err := s.compareBallots(ctx, from)
	if err != nil {
		return standingUnknown, err
	}
	if byBallots != standingWitness {
		return byBallots, s.deps.Witnesses.RecordLag(ctx, from, s.cfg.Network.LayerDuration)
	}
	if isLagging, err := s.deps.Witnesses.IsLagging(ctx, from); isLagging || err != nil {
		return standingStale, err
	}
	return standingWitness, nil
}

// compareBallots has a peer list the recent ballots. It fetches those that the node lacks, because the rounds of the
// sync ask only a few peers, and these may all be stale. Before the network's first ballots, any peer is a witness.
func (s *Syncer) compareBallots(ctx context.Context, from peer.ID) (standing, error) {
	layers, ok := s.recentLayers()
	if !ok {
		return standingWitness, nil
	}
	lists, err := s.listBallots(ctx, from, span{after: layers.First - 1, last: layers.Last})
	if err != nil {
		return standingUnknown, err
	}
	listed := slices.Concat(lists...)
	_ = s.fetchListedBallots(ctx, from, listed) // a ballot that the peer does not deliver has no weight
	turnout, err := s.readTurnout(ctx, layers)
	if err != nil || !turnout.InNetwork() {
		return standingUnknown, err
	}
	ids := slicesx.Map(listed, func(hash *wire.Hash32) wire.BallotID { return wire.BallotID(hash[:]) })
	if turnout.Of(ids).InNetwork() {
		return standingWitness, nil
	}
	return standingStale, nil
}

// checkNotReplica returns errOwnReplica for a replica of this node. Deps.Peers leaves them out too, but learns of a
// new one only after a moment. A replica would list just what the node has.
func (s *Syncer) checkNotReplica(ctx context.Context, id peer.ID) error {
	if s.deps.IsReplica == nil {
		return nil
	}
	isReplica, err := s.deps.IsReplica(ctx, id)
	if isReplica {
		return errOwnReplica
	}
	return err
}

// evidence is for the status. The caller holds the lock.
func (s *Syncer) evidence() contract.Evidence {
	switch {
	case s.coverage == coverageWitnessed:
		return contract.EvidenceFound
	case s.turnout.hasNoOthers, s.coverage == coveragePruned:
		return contract.EvidenceImpossible
	}
	return contract.EvidenceAwaited
}

// MissedDuty returns an error while another replica would probably find the witness that this one lacks.
func (s *Syncer) MissedDuty() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lacksWitness && s.turnout.inNetwork {
		return errNoWitness
	}
	return nil
}
