package activation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/signing"
)

// Run serves until ctx ends. Then it stops in order: Ready fails, queue groups are left, accepted
// requests are finished, leases are resigned, the outbox is flushed. It returns when all goroutines
// that it started have ended.
func (s *Service) Run(ctx context.Context) (err error) {
	defer s.lifecycle.Advance(telemetry.Stopped)
	defer s.validator.Close()
	if err := s.start(ctx); err != nil {
		return fmt.Errorf("activation: %w", err)
	}
	// Background work continues after ctx until everything is drained.
	background, stop := context.WithCancel(context.WithoutCancel(ctx))
	group, background := actor.NewGroup(background)
	defer func() { err = errors.Join(err, s.drain(stop, group)) }()
	if s.cfg.Live {
		_, err = bus.Watch(background, s.deps.Bus, contract.GossipStatus(), contract.GossipChanged(), s.gossip.Set)
		if err != nil {
			return fmt.Errorf("activation: %w", err)
		}
	}
	group.Go(func() error { return s.outbox.Run(background) })
	group.Go(func() error { return s.holder.Run(background) })
	group.Spawn(func() { s.prune(background) })
	group.Spawn(func() { s.pack(background) })
	if err := s.scheduler.Start(ctx); err != nil {
		return fmt.Errorf("activation: %w", err)
	}
	group.Go(func() error { return s.scheduler.Run(background) })
	err = errors.Join(s.validator.Serve(background), s.holder.Serve(background), s.scheduler.Serve(background))
	if err != nil {
		return fmt.Errorf("activation: %w", err)
	}
	if err := s.serveSessions(background); err != nil {
		return fmt.Errorf("activation: %w", err)
	}
	s.lifecycle.Advance(telemetry.Serving)
	s.deps.Log.Info("activation ready", "identities", len(s.keyring.All()))
	select {
	case <-ctx.Done():
	case <-background.Done(): // a part has failed
	}
	return nil
}

// start returns when this process holds its identities.
func (s *Service) start(ctx context.Context) error {
	if err := store.Check(ctx, s.deps.DB, Schema()); err != nil {
		return err
	}
	s.lifecycle.Advance(telemetry.Recovering)
	if err := s.keyring.Load(); err != nil {
		return err
	}
	// Before identity workers start: they must not build on an older ATX than their last.
	if err := s.validator.Recover(ctx); err != nil {
		return err
	}
	return s.holder.Start(ctx)
}

// drain finishes the accepted requests, stops the background work, resigns the leases, and flushes the outbox.
func (s *Service) drain(stop func(), group *actor.Group) (err error) {
	s.lifecycle.Advance(telemetry.Draining)
	ctx, cancel := context.WithTimeout(context.Background(), drainTimeout)
	defer cancel()
	s.deps.Bus.Drain(ctx)
	stop()
	defer func() { // also if Wait continues a panic
		err = errors.Join(err, s.holder.Close(ctx))
		if err := s.outbox.Flush(ctx); err != nil {
			s.deps.Log.Warn("outbox flush failed", "err", err)
		}
	}()
	return group.Wait()
}

// synced reports whether identities take part in the network.
func (s *Service) synced() bool { return s.gossip.Status().Synced }

// hasCurrentATXs reports whether the node is synced, and also has the ATXs that its peers know of the current epoch.
func (s *Service) hasCurrentATXs() bool {
	status := s.gossip.Status()
	return status.Synced && status.Listed
}

// hasEvidence reports whether the network has shown enough to an identity that listens for a reason.
func (s *Service) hasEvidence(listening signing.Reason) bool {
	status := s.gossip.Status()
	return status.LetsSign(listening)
}

// awaitsEvidence reports whether a peer that is in the network could still list ATXs that the node lacks.
func (s *Service) awaitsEvidence() bool {
	return s.gossip.Status().Evidence == contract.EvidenceAwaited
}

// isAlone reports whether gossip has no peers, and nothing contradicts the clock.
func (s *Service) isAlone() bool {
	status := s.gossip.Status()
	hasReplied := status.ClockTolerance > 0
	return hasReplied && status.Peers == 0 && status.ClockOffset == 0
}

// cannotWork returns why this process should leave its identities to other replicas, apart from its disk.
func (s *Service) cannotWork() error {
	return cmp.Or(s.deps.Bus.Ready(), s.deps.Bus.Work().Overdue(lease.Overdue), s.gossip.CheckClock())
}

// listening reports whether gossip is validated: the node has what ATXs build on.
func (s *Service) listening() bool {
	status := s.gossip.Status()
	return status.Synced || status.ATXSynced
}

// drainTimeout bounds how long a stop waits for accepted requests.
const drainTimeout = 30 * time.Second
