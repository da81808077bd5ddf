package bootstrap

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"iter"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/bootstrap/internal/db"
)

const (
	// statusTimeout bounds a request for the status of gossip.
	statusTimeout = 2 * time.Second
	// pageIDs is the number of ids in a query.
	pageIDs = 1 << 16
)

var (
	errNotSynced = errors.New("the node is not synced")
	errClock     = errors.New("peers have not confirmed the clock")
	errTooEarly  = errors.New("the node may still learn the beacon from ballots")
)

// kinds are in the order of their urgency.
var kinds = []bootstrap.Suffix{bootstrap.BeaconOnly, bootstrap.ActiveSetOnly}

// runPublisher polls twice as often as nodes do (spec 08 §12.1).
func (s *Service) runPublisher(ctx context.Context) {
	last := "" // an error that repeats is logged once
	for {
		err := s.poll(ctx)
		if text := fmt.Sprint(err); text != last && ctx.Err() == nil {
			last = text
			if err != nil {
				s.deps.Log.Warn("bootstrap document not published; retrying", telemetry.KeyErr, err)
			}
		}
		if actor.Sleep(ctx, min(s.cfg.Network.LayerDuration/10, 10*time.Second)) != nil {
			return
		}
	}
}

// refresh reads the documents of all replicas.
func (s *Service) refresh(ctx context.Context) error {
	documents, err := db.Documents(ctx, s.deps.DB)
	if err == nil {
		s.documents.Store(&documents)
	}
	return err
}

// poll publishes the documents that are due and needed, and deletes those that no node requests: old ones,
// and those that a wrong clock had published too early.
func (s *Service) poll(ctx context.Context) error {
	t := timetable{&s.cfg.Network}
	now := s.deps.Now()
	current := t.Epoch(t.Clock().LayerAt(now))
	errs := []error{s.refresh(ctx), s.refreshTrusted(ctx)}
	// This call only refreshes gossip's status. If it fails, the last status still says whether the clock is doubted.
	_ = s.checkSynced(ctx)
	for _, kind := range kinds {
		var overdue time.Duration
		var failure error
		for epoch := max(current, t.firstEpoch()); epoch <= current+1; epoch++ {
			late := now.Sub(t.due(epoch, kind))
			if _, exists := (*s.documents.Load())[bootstrap.Name(epoch, kind)]; exists || late < 0 {
				continue
			}
			if err := s.publish(ctx, db.Document{Epoch: epoch, Kind: kind}, now); err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", bootstrap.Name(epoch, kind), err))
				overdue, failure = max(overdue, late), err
			}
		}
		s.metrics.overdue.WithLabelValues(labels[kind]).Set(overdue.Seconds())
		health.Of(s.deps.Log).Set(overdue > 0, health.Finding{
			Code: health.BootstrapDocumentOverdue, Subject: labels[kind], Value: overdue.Seconds(), Err: failure,
		})
	}
	errs = append(errs, s.deleteUnrequested(ctx, current))
	return errors.Join(errs...)
}

// deleteUnrequested deletes the documents about epochs that are far from the current one, unless the clock is doubted.
func (s *Service) deleteUnrequested(ctx context.Context, current wire.EpochID) error {
	if s.gossip.Status().ClockDoubted {
		return nil
	}
	first := max(current, 1) - 1
	last := current + 2
	for _, d := range *s.documents.Load() {
		if d.Epoch < first || d.Epoch > last {
			return db.DeleteOutside(ctx, s.deps.DB, first, last)
		}
	}
	return nil
}

// publish publishes a document if it is needed. It fails if the node cannot decide that.
func (s *Service) publish(ctx context.Context, d db.Document, now time.Time) (err error) {
	t := timetable{&s.cfg.Network}
	var needed, planned bool
	if d.Kind == bootstrap.BeaconOnly {
		d.Beacon, err = s.beacon(ctx, d.Epoch, now)
		needed = d.Beacon != wire.Beacon{}
		planned = !t.hasProtocol(d.Epoch)
	} else {
		needed, err = s.needsActiveSet(ctx, d.Epoch)
		planned = d.Epoch == t.firstEpoch()
	}
	if err != nil || !needed {
		return err
	}
	if status := s.gossip.Status(); status.ClockDoubted && !status.Synced {
		return errClock
	}
	added, err := db.Insert(ctx, s.deps.DB, d, s.activeSet(ctx, d.Epoch))
	if err != nil {
		return err
	}
	if added {
		reason := reasonFallback
		if planned {
			reason = reasonPlanned
		} else {
			health.Of(s.deps.Log).Within(time.Hour).Event(health.Finding{
				Code: health.BeaconAtRisk, Subject: "The bootstrap server has published a fallback: " + labels[d.Kind],
			})
		}
		s.metrics.published.WithLabelValues(labels[d.Kind], reason).Inc()
		s.deps.Log.Info("bootstrap document published", telemetry.KeyEpoch, d.Epoch, "document", labels[d.Kind],
			"reason", reason)
	}
	return s.refresh(ctx)
}

// beacon returns the beacon to publish for an epoch; zero if the nodes have their own.
func (s *Service) beacon(ctx context.Context, epoch wire.EpochID, now time.Time) (none wire.Beacon, _ error) {
	t := timetable{&s.cfg.Network}
	known, err := consensus.Beacon(ctx, s.deps.DB, epoch)
	switch {
	case err != nil:
		return none, err
	case known != none && t.hasProtocol(epoch):
		s.computed[epoch%2].Store(&db.Document{Epoch: epoch, Kind: bootstrap.BeaconOnly, Beacon: known})
		return none, nil
	case known != none: // it was published before this database was lost
		return known, nil
	}
	key := s.keys().namedBy(s.cfg.URL)
	mayHaveAnother := key == nil || t.hasProtocol(epoch)
	if mayHaveAnother {
		if err := s.checkNoBeacon(ctx, epoch, now); err != nil {
			return none, err
		}
	}
	if key == nil {
		_, key, _ = ed25519.GenerateKey(nil) // never fails
	}
	return bootstrap.DeriveBeacon(key, epoch), nil
}

// checkNoBeacon returns nil once it is sure that the network has no beacon for an epoch.
func (s *Service) checkNoBeacon(ctx context.Context, epoch wire.EpochID, now time.Time) error {
	t := timetable{&s.cfg.Network}
	voting := max(t.FirstLayer(epoch), t.EffectiveGenesis()+1)
	sinceVoting := now.Sub(t.Clock().Start(voting))
	if sinceVoting < 0 && !t.hasProtocol(epoch) {
		return nil
	}
	if err := s.checkSynced(ctx); err != nil || sinceVoting < 0 {
		return err
	}
	voted, err := consensus.HasBallots(ctx, s.deps.DB, voting, t.Clock().LayerAt(now))
	if err == nil && sinceVoting < t.beaconDelay(voted) {
		return errTooEarly
	}
	return err
}

// needsActiveSet reports whether the network has no blocks since the start of the epoch before. Without ballots there
// are no committees, and without the weak coin of a committee there may be no ballots. Under the strict rules, nodes
// help themselves (spec 10 §7).
func (s *Service) needsActiveSet(ctx context.Context, epoch wire.EpochID) (bool, error) {
	if rules := strict.Of(&s.cfg.Network); rules.InEpoch(epoch) {
		return false, nil
	}
	last, err := state.LastAppliedBlock(ctx, s.deps.DB)
	if err != nil || last >= s.cfg.Network.FirstLayer(max(epoch, 2)-1) {
		return false, err
	}
	return true, s.checkSynced(ctx)
}

// checkSynced returns nil if what the node lacks is also unknown to the network.
func (s *Service) checkSynced(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	status, err := bus.Request(ctx, s.deps.Bus, contract.GossipStatus(), contract.None{})
	if err != nil {
		return err
	}
	s.gossip.Set(status)
	if !s.gossip.Status().Synced || !status.ATXSynced {
		return errNotSynced
	}
	return nil
}

// activeSet yields the ATXs for an epoch whose identities are not malicious, up to the most that nodes accept.
func (s *Service) activeSet(ctx context.Context, epoch wire.EpochID) iter.Seq2[[]wire.ATXID, error] {
	return func(yield func([]wire.ATXID, error) bool) {
		var after []byte
		for left := wire.MaxActiveSet; left > 0; left -= pageIDs {
			page, err := activation.HonestIDs(ctx, s.deps.DB, epoch-1, after, min(left, pageIDs))
			if !yield(page, err) || len(page) < pageIDs {
				return
			}
			after = page[len(page)-1][:]
		}
	}
}
