package consensus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/bootstrap"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
	"github.com/smeshery/smeshery/services/consensus/internal/engine"
)

// Config is the service's configuration.
type Config struct {
	// Network holds the parameters of the network.
	Network network.Params
	// Workers is how many fetched ballots are validated in parallel; 0 is 4 per core, and at least 8.
	Workers int
	// FollowEvery is how often the feeds are polled in case a notification of new rows
	// was lost; 0 is contract.RepairInterval.
	FollowEvery time.Duration

	// Live makes the service take part in the network: clock, beacon, hare, proposals.
	// Without it the service only validates and counts what it receives, needs no lease,
	// and ignores the fields below.
	Live bool
	// Standalone declares that this node is the whole network: it is synced at once, and
	// makes the beacon of the first epoch itself (spec 05 §18.6).
	Standalone bool
	lease.Process
	// Bootstrap is the source of beacons and active sets that the protocols cannot make.
	Bootstrap settings.Bootstrap
	settings.Trust
	settings.Pruning
	settings.Retention
}

// queueLength limits the messages of a subject that wait for a worker.
const queueLength = 4096

// Deps are the dependencies of the service; Registry, Timer and HTTP are optional.
type Deps struct {
	// DB acts as the writer of the schema "consensus".
	DB *store.DB
	// Bus is connected as the service "consensus".
	Bus      *bus.Conn
	Log      *slog.Logger
	Registry prometheus.Registerer
	// Now is the clock.
	Now func() time.Time
	// Timer is the machine's timer if nil.
	Timer clock.Timer
	// HTTP reaches the bootstrap servers; nil is the client of the process.
	HTTP *http.Client
}

// Service is one replica of consensus.
type Service struct {
	cfg    Config
	deps   Deps
	costs  *engine.Costs
	engine atomic.Pointer[engine.Engine]
	// newRows notifies follow of new rows in the feeds.
	newRows actor.Signal
	// candidate is nil unless Config.Live is set.
	candidate *candidate
}

// Schema is the service's schema in Postgres.
func Schema() store.Schema { return db.Schema() }

// New validates the configuration; it does no I/O.
func New(cfg Config, deps Deps) (*Service, error) {
	var problems []error
	if cfg.Network.LayersPerEpoch == 0 || cfg.Network.LayerDuration <= 0 {
		problems = append(problems, errors.New("network: layers per epoch and layer duration must be set"))
	}
	incomplete := deps.DB == nil || deps.Bus == nil || deps.Log == nil || deps.Now == nil
	if incomplete {
		problems = append(problems, errors.New("deps: DB, Bus, Log and Now are required"))
	}
	if cfg.Standalone && !cfg.Live {
		problems = append(problems, errors.New("standalone: requires a live service"))
	}
	if err := errors.Join(problems...); err != nil {
		return nil, fmt.Errorf("consensus: %w", err)
	}
	s := newService(cfg, deps)
	if !cfg.Live {
		return s, nil
	}
	s.candidate = newCandidate(s)
	if err := s.candidate.setUpElection(); err != nil {
		return nil, fmt.Errorf("consensus: %w", err)
	}
	return s, nil
}

func newService(cfg Config, deps Deps) *Service {
	cfg.Workers = cmp.Or(cfg.Workers, 4*max(2, workersPerCore()))
	cfg.FollowEvery = cmp.Or(cfg.FollowEvery, contract.RepairInterval(cfg.Network.LayerDuration))
	s := &Service{
		cfg: cfg, deps: deps, costs: engine.NewCosts(deps.Registry),
	}
	metric.Register(deps.Registry, newCollector(s))
	health.Of(deps.Log).Watch(s.findings)
	return s
}

// Ready returns nil once the state is rebuilt and requests are served, or while the
// service is a standby.
func (s *Service) Ready() error {
	if s.candidate != nil {
		if err := s.candidate.election.Ready(); err != nil {
			return fmt.Errorf("consensus is %w", err)
		}
		return s.deps.Bus.Ready()
	}
	if s.engine.Load() == nil {
		return errors.New("consensus is recovering")
	}
	return s.deps.Bus.Ready()
}

// Degraded returns an error if this process leads and has fallen behind the clock. A
// network that produces no blocks, or does not decide about them, is no error: another
// process would not do better, and metrics show it.
func (s *Service) Degraded() error {
	e := s.engine.Load()
	if s.candidate == nil || e == nil {
		return nil
	}
	// Hare may decide a layer for zdist layers, and the last one is being processed.
	st := e.Status()
	slack := wire.LayerID(s.cfg.Network.Tortoise.Zdist) + 2
	switch {
	case st.Processed+slack < st.Current:
		return fmt.Errorf("behind the clock: layer %d of %d is processed", st.Processed, st.Current)
	case e.Behind() && st.InState+slack < st.Current:
		return fmt.Errorf("state is behind: layer %d of %d is applied", st.InState, st.Current)
	}
	return nil
}

// Run recovers from Postgres and serves until ctx ends; a live service does so whenever
// this process holds the lease. It returns when everything that it started has ended.
func (s *Service) Run(ctx context.Context) error {
	var err error
	if s.candidate != nil {
		err = s.candidate.runElection(ctx)
	} else {
		err = s.runFollower(ctx)
	}
	if err != nil {
		return fmt.Errorf("consensus: %w", err)
	}
	return nil
}

// runFollower serves what syncing needs, and takes no part in the network.
func (s *Service) runFollower(ctx context.Context) error {
	// A follower has no lease and publishes nothing, so it needs neither a fence nor an outbox.
	e, err := s.open(ctx, engine.Deps{DB: db.Postgres(s.deps.DB, nil, nil), Now: s.deps.Now})
	if err != nil {
		return err
	}
	group, ctx := actor.NewGroup(ctx)
	group.Go(func() error { return e.Run(ctx) })
	isBootstrapFailing := func() bool { return false } // a follower polls no server
	if _, err := s.serve(ctx, e, new(bootstrap.Trust), isBootstrapFailing); err != nil {
		group.Stop()
		return err
	}
	group.Go(func() error { return s.follow(ctx, e) })
	s.engine.Store(e)
	err = group.Wait()
	s.deps.Bus.Drain(context.WithoutCancel(ctx))
	return err
}

// open rebuilds the state from the database.
func (s *Service) open(ctx context.Context, deps engine.Deps) (*engine.Engine, error) {
	began := time.Now()
	deps.Bus = s.deps.Bus
	deps.Log = s.deps.Log
	deps.Seed = hashSeed()
	deps.Costs = s.costs
	deps.Timer = s.deps.Timer
	e, err := engine.Open(ctx, s.cfg.Network, deps)
	if err != nil {
		return nil, err
	}
	st := e.Status()
	s.deps.Log.Info("consensus recovered", "processed", st.Processed, "in_state", st.InState,
		telemetry.KeyTook, time.Since(began))
	return e, nil
}

// follow reads new rows of the other services' feeds, until ctx ends.
func (s *Service) follow(ctx context.Context, e *engine.Engine) error {
	for range s.newRows.Every(ctx, s.cfg.FollowEvery) {
		health.Report(ctx, s.deps.Log, "reading feeds", e.Follow(ctx))
	}
	return nil
}
