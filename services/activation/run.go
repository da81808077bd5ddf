package activation

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/keyfile"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/keys/installation"
	"github.com/smeshery/smeshery/services/activation/internal/keys/sharding"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/smeshing"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
)

// working is a running service.
type working struct {
	*Service
	calendar atx.Calendar
	intake   *intake.Intake
	guard    *guard.Guard
	leases   *lease.Holder
	member   *sharding.Member
	shares   shares
	// gossip is nil where history is replayed.
	gossip *bus.Polled[contract.GossipReply]
	// installation is nil without a directory of keys.
	installation *installation.Checker
	// Without a PostProvider these are nil.
	smesher *smeshing.Smesher
	poets   *poets.Servers
	// operated are the settings of smesher.
	operated operated
}

// Run serves until ctx ends. Then it stops in order: Ready fails, queue groups are left, accepted
// requests are finished, leases are resigned, the outbox is flushed. It returns when all goroutines
// that it started have ended.
func (s *Service) Run(ctx context.Context) error {
	defer s.lifecycle.Advance(telemetry.Stopped)
	defer s.closePow()
	if err := store.Check(ctx, s.deps.DB, Schema()); err != nil {
		return fmt.Errorf("activation: %w", err)
	}
	if err := bus.EnsureStreams(ctx, s.deps.Bus); err != nil {
		return fmt.Errorf("activation: %w", err)
	}
	s.lifecycle.Advance(telemetry.Recovering)
	w, err := s.assemble()
	if err != nil {
		return fmt.Errorf("activation: %w", err)
	}
	if s.cfg.ExclusiveID != "" {
		// Where no other activation can run, none of its workers is left either.
		if err := s.tasks.RequeueAll(ctx); err != nil {
			return fmt.Errorf("activation: %w", err)
		}
	}
	if err := w.cancelInits(ctx); err != nil {
		return fmt.Errorf("activation: %w", err)
	}
	// Before identity workers start: they must not build on an older ATX than their last.
	if err := w.revalidatePreserved(ctx); err != nil {
		return fmt.Errorf("activation: %w", err)
	}
	// Background work continues after ctx until everything is drained.
	background, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	var group errgroup.Group
	group.Go(func() error { return s.outbox.Run(background) })
	if s.cfg.Live {
		w.gossip = bus.Poll(background, s.deps.Bus, contract.GossipStatus(), time.Second)
	}
	if err := w.share(ctx); err != nil {
		return fmt.Errorf("activation: %w", err)
	}
	if err := w.restoreSettings(ctx); err != nil {
		return fmt.Errorf("activation: %w", err)
	}
	group.Go(func() error { return w.leases.Run(background) })
	group.Go(func() error { return w.runSharing(background) })
	w.runSmeshing(background, &group)
	group.Go(func() error { return w.auditLeaseChanges(background) })
	group.Go(func() error { return s.tasks.Run(background) })
	err = w.serve(background)
	if err == nil {
		err = w.servePostServices(background, &group)
	}
	if err == nil {
		s.lifecycle.Advance(telemetry.Serving)
		s.deps.Log.Info("activation ready", "identities", w.guard.Keys())
		<-ctx.Done()
	}
	s.lifecycle.Advance(telemetry.Draining)
	return errors.Join(err, w.drain(stop, &group))
}

func (w *working) drain(stop func(), group *errgroup.Group) error {
	ctx, cancel := context.WithTimeout(context.Background(), w.cfg.Drain)
	defer cancel()
	w.deps.Bus.Drain(ctx)
	stop()
	err := group.Wait()
	errs := []error{err, w.member.Leave(ctx), w.leases.Resign(ctx), w.guard.AuditLeases(ctx, w.deps.DB, w.changes.drain())}
	if w.installation != nil {
		w.installation.Close(ctx)
	}
	if _, err := w.outbox.Flush(ctx); err != nil {
		w.deps.Log.Warn("outbox flush failed", "err", err)
	}
	return errors.Join(errs...)
}

func (s *Service) assemble() (*working, error) {
	keys, err := s.loadKeys()
	if err != nil {
		return nil, err
	}
	w := &working{Service: s, calendar: atx.CalendarOf(&s.cfg.Network)}
	w.leases, err = lease.New(s.deps.DB, lease.Config{
		Replica: s.cfg.Replica, ExclusiveID: s.cfg.ExclusiveID, TTL: s.cfg.LeaseTTL, Changed: func(c lease.Change) { s.changes.add(c) },
		Registry: s.deps.Registry,
	}, s.deps.Log)
	if err != nil {
		return nil, err
	}
	s.holder.Store(w.leases)
	id := s.cfg.Network.Genesis.ID()
	w.guard = guard.New(s.deps.DB, w.leases, id[:], keys, s.metrics)
	if s.cfg.Identities != "" {
		w.installation = installation.New(s.deps.DB, s.cfg.Identities, func() []string { return leaseNames(w.guard.All()) }, s.deps.Log)
	}
	w.member = sharding.New(s.deps.DB, s.cfg.Replica, s.cfg.LeaseTTL, func() time.Duration { return s.cfg.Network.UntilHandover(s.deps.Now()) })
	validity := atx.ValidityUnknown
	if s.cfg.SkipPosts {
		s.deps.Log.Warn("PoST proofs are not verified: any peer can claim any weight", "setting", "smeshing-opts-verifying-disable")
	} else if s.cfg.Network.Post.K3 >= s.cfg.Network.Post.K2 {
		validity = atx.ValidityValid
	}
	w.intake = intake.New(s.deps.DB, intake.Config{
		Rules:        &atx.Rules{Params: atx.ParamsOf(&s.cfg.Network), Verifier: signing.NewVerifier(id[:])},
		PostVerifier: s.postVerifier, IsLocal: w.guard.HasKey, Validity: validity, Metrics: s.metrics,
		Received: s.deps.Received, Stored: s.notifyFollowers, SkipPosts: s.cfg.SkipPosts,
	})
	return w, w.assembleSmeshing()
}

func (s *Service) loadKeys() ([]signing.Key, error) {
	if s.cfg.Identities == "" {
		return nil, nil
	}
	found, err := keyfile.Load(s.cfg.Identities)
	if err != nil && !errors.Is(err, keyfile.ErrNoKeys) {
		return nil, err
	}
	s.names.add(found)
	return store.Column(found, func(i *keyfile.Identity) signing.Key { return i.Key }), nil
}

// notifyFollowers publishes a best-effort notification of new rows and wakes the outbox. Followers
// that miss it poll.
func (s *Service) notifyFollowers(atxs, malicious bool) {
	notify := func(feed string) {
		if err := bus.Notify(s.deps.Bus, contract.NewRows(contract.ActivationService, feed), contract.None{}); err != nil {
			s.deps.Log.Debug("followers not notified", "feed", feed, "err", err)
		}
	}
	if atxs {
		notify(contract.FeedATXs)
	}
	if malicious {
		notify(contract.FeedMalicious)
	}
	s.outbox.Notify()
}

// auditLeaseChanges writes changes of leases to the audit table.
func (w *working) auditLeaseChanges(ctx context.Context) error {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		w.metrics.Held.Set(float64(len(w.guard.Held())))
		changes := w.changes.drain()
		if err := w.guard.AuditLeases(ctx, w.deps.DB, changes); err != nil {
			w.changes.add(changes...)
			if ctx.Err() == nil {
				w.deps.Log.Warn("writing lease changes to the audit failed; retrying", "err", err)
			}
		}
	}
}

// leaseChanges are changes that are not in the audit table yet. There are few, because no lease
// changes while Postgres is unavailable.
type leaseChanges struct {
	mu   sync.Mutex
	list []lease.Change
}

func (l *leaseChanges) add(c ...lease.Change) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.list = append(l.list, c...)
}

func (l *leaseChanges) drain() []lease.Change {
	l.mu.Lock()
	defer l.mu.Unlock()
	list := l.list
	l.list = nil
	return list
}

func (w *working) epoch(at time.Time) wire.EpochID { return w.calendar.EpochAt(at) }
