package beacons

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/beacon"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Source provides what the protocol reads about ATXs. Its methods may take the engine's
// lock.
type Source interface {
	// ATXs returns those that target the epoch, in storage order.
	ATXs(ctx context.Context, target wire.EpochID) (iter.Seq[beacon.ATX], error)
	// FirstATX returns the first of them that an identity has.
	FirstATX(id wire.NodeID, target wire.EpochID) (beacon.ATX, bool)
	// Nonce returns the VRF nonce of the identity's ATX that targets the epoch. It does no I/O.
	Nonce(id wire.NodeID, epoch wire.EpochID) (nonce uint64, ok bool)
	// LoadNonce has Nonce fall back to the identity's newest earlier ATX, with which it can still toss the weak coin
	// (spec 05 §17).
	LoadNonce(ctx context.Context, id wire.NodeID, epoch wire.EpochID) error
}

// Deps are the dependencies of a service; all fields are required.
type Deps struct {
	Clock  clock.Clock
	Log    *slog.Logger
	Source Source
	// Adopt stores beacons and registers them with the tortoise. It is retried if it
	// fails.
	Adopt func(ctx context.Context, records []beacon.Record) error
}

// Service runs the protocol. It is safe for concurrent use.
type Service struct {
	deps Deps
	// notified wakes Run.
	notified actor.Signal

	// mu guards the protocol and what follows.
	mu       sync.Mutex
	protocol *beacon.Protocol
	reader   *reader
	locals   map[wire.NodeID]bool
	unsaved  []beacon.Record
	wakeAt   time.Time

	// knownMu guards known, so that Beacon does not wait for the protocol.
	knownMu sync.RWMutex
	known   map[wire.EpochID]wire.Beacon
}

// New returns a service with the beacons that are stored.
func New(params beacon.Params, keys beacon.Verifier, stored map[wire.EpochID]wire.Beacon, deps Deps) (*Service, error) {
	s := &Service{
		deps: deps, locals: make(map[wire.NodeID]bool),
		known: maps.Clone(stored),
	}
	if s.known == nil {
		s.known = make(map[wire.EpochID]wire.Beacon)
	}
	s.reader = &reader{service: s, ctx: context.Background()}
	var effects beacon.Effects
	s.protocol, effects = beacon.New(deps.Clock.Now(), params, s.reader, keys)
	if len(effects.Persist) > 0 {
		return nil, fmt.Errorf("a new beacon protocol must not store beacons, got %d", len(effects.Persist))
	}
	s.wakeAt = effects.WakeAt
	return s, nil
}

// Beacon returns the epoch's beacon, if it is known.
func (s *Service) Beacon(epoch wire.EpochID) (wire.Beacon, bool) {
	s.knownMu.RLock()
	defer s.knownMu.RUnlock()
	v, ok := s.known[epoch]
	return v, ok
}

// Report is the beacon in a valid ballot of an epoch.
type Report struct {
	Epoch wire.EpochID
	beacon.BallotReport
}

// Report counts the beacons of ballots (spec 05 §18.2). The beacons that they decide are stored together.
func (s *Service) Report(ctx context.Context, reports ...Report) error {
	_, err := s.step(ctx, func(p *beacon.Protocol) (all beacon.Effects, failures error) {
		all.WakeAt = s.wakeAt
		for _, r := range reports {
			effects, err := p.ReportBallot(r.Epoch, r.BallotReport)
			all.Persist = append(all.Persist, effects.Persist...)
			all.WakeAt = effects.WakeAt
			failures = errors.Join(failures, err)
		}
		return all, failures
	})
	return err
}

// Fallback sets a beacon that replaces any other (spec 05 §18.4).
func (s *Service) Fallback(ctx context.Context, epoch wire.EpochID, value wire.Beacon) error {
	_, err := s.step(ctx, func(p *beacon.Protocol) (beacon.Effects, error) { return p.Fallback(epoch, value), nil })
	return err
}

// SetSync sets whether the node is synced, and whether it accepts gossip.
func (s *Service) SetSync(synced, listening bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.protocol.SetSync(synced, listening)
}

// Identities replaces the set of local identities.
func (s *Service) Identities(ids []wire.NodeID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	current := make(map[wire.NodeID]bool, len(ids))
	for _, id := range ids {
		current[id] = true
		if !s.locals[id] {
			s.protocol.Join(id)
		}
	}
	for id := range s.locals {
		if !current[id] {
			s.protocol.Leave(id)
		}
	}
	s.locals = current
}

// step makes one call to the protocol and stores the beacons that result, with any that could not be stored before. The
// caller carries out the other effects.
func (s *Service) step(
	ctx context.Context, call func(*beacon.Protocol) (beacon.Effects, error),
) (beacon.Effects, error) {
	s.mu.Lock()
	s.reader.ctx = ctx
	effects, err := call(s.protocol)
	s.knownMu.Lock()
	for _, r := range effects.Persist {
		s.known[r.Epoch] = r.Beacon
	}
	s.knownMu.Unlock()
	earlier := effects.WakeAt.Before(s.wakeAt)
	s.wakeAt = effects.WakeAt
	records := slices.Concat(s.unsaved, effects.Persist)
	s.unsaved = nil
	s.mu.Unlock()
	if earlier {
		s.notified.Notify()
	}
	if conflict, ok := errors.AsType[*beacon.ConflictError](err); ok {
		s.deps.Log.Warn("conflicting beacon ignored", telemetry.KeyEpoch, conflict.Epoch, "known", conflict.Known,
			"new", conflict.New)
		err = nil
	}
	return effects, errors.Join(err, s.adopt(ctx, records))
}

func (s *Service) adopt(ctx context.Context, records []beacon.Record) error {
	if len(records) == 0 {
		return nil
	}
	err := s.deps.Adopt(ctx, records)
	if err != nil {
		s.mu.Lock()
		s.unsaved = append(records, s.unsaved...)
		s.mu.Unlock()
	}
	return err
}

// reader implements beacon.Reader. The protocol calls it only inside of step.
type reader struct {
	service *Service
	ctx     context.Context //nolint:containedctx // of the call of the protocol
}

// ATXs implements beacon.Reader.
func (r *reader) ATXs(target wire.EpochID) (iter.Seq[beacon.ATX], error) {
	return r.service.deps.Source.ATXs(r.ctx, target)
}

// FirstATX implements beacon.Reader.
func (r *reader) FirstATX(id wire.NodeID, target wire.EpochID) (beacon.ATX, bool) {
	return r.service.deps.Source.FirstATX(id, target)
}

// Nonce implements beacon.Reader.
func (r *reader) Nonce(id wire.NodeID, epoch wire.EpochID) (uint64, bool, error) {
	nonce, ok := r.service.deps.Source.Nonce(id, epoch)
	return nonce, ok, nil
}

// Beacon implements beacon.Reader.
func (r *reader) Beacon(epoch wire.EpochID) (wire.Beacon, bool, error) {
	v, ok := r.service.Beacon(epoch)
	return v, ok, nil
}
