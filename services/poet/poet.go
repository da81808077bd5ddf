package poet

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/poet/internal/db"
	"github.com/smeshery/smeshery/services/poet/internal/registry"
	"github.com/smeshery/smeshery/services/poet/internal/worker"
)

// Config configures the service.
type Config struct {
	// Network has the calendar of rounds.
	Network network.Params
	settings.PoET
	// Dir has the files of rounds in progress; empty runs no worker.
	Dir        string
	ConnLimits connlimit.Limits
	// StoredLayer is the lowest layer of the tree that is stored on disk; lower nodes are
	// recomputed for the proof. 0 selects it by the duration of rounds.
	StoredLayer uint8
	// Nice lowers the priority of the working thread, 0 to 19.
	Nice int
	// EnoughLeaves is the number of leaves after which the worker only waits for the round's end; 0 is no limit.
	EnoughLeaves uint64
	lease.Process
}

// Deps are the dependencies of the service; DB and Log are required.
type Deps struct {
	// DB is a pool of the schema "poet".
	DB       *store.DB
	Log      *slog.Logger
	Registry prometheus.Registerer
	// Now is the clock; nil is time.Now.
	Now func() time.Time
	// Paused reports whether the clock may be wrong; nil is never.
	Paused func() bool
	// WithATX returns those of some keys that have an ATX, for which a round keeps places; nil knows none.
	WithATX func(context.Context, []wire.NodeID) ([]wire.NodeID, error)
}

// Service is a replica of the PoET.
type Service struct {
	cfg       Config
	deps      Deps
	schedule  poet.Schedule
	trusted   func() *rest.TrustedKeys
	rates     *connlimit.Rates
	lifecycle telemetry.Lifecycle
	metrics   *metrics

	registry atomic.Pointer[registry.Registry]
	worker   atomic.Pointer[worker.Worker]
	addr     atomic.Pointer[net.TCPAddr]
	rpcAddr  atomic.Pointer[net.TCPAddr]
	confAddr atomic.Pointer[net.TCPAddr]
}

// Schema returns the service's schema in Postgres.
func Schema() store.Schema { return db.Schema() }

// New returns a service. It validates the configuration and reads the trusted keys.
func New(cfg Config, deps Deps) (*Service, error) {
	s := &Service{cfg: cfg, deps: deps}
	if err := s.validate(); err != nil {
		return nil, fmt.Errorf("poet: %w", err)
	}
	s.cfg.MaxMembers = cmp.Or(cfg.MaxMembers, rest.MaxMembers)
	if s.deps.Now == nil {
		s.deps.Now = time.Now
	}
	if s.deps.Paused == nil {
		s.deps.Paused = func() bool { return false }
	}
	s.rates = connlimit.NewRates(s.cfg.Registrations, 10*s.cfg.Registrations)
	n := &s.cfg.Network
	s.schedule = poet.Schedule{
		Genesis: n.Genesis.Time, EpochDuration: time.Duration(n.LayersPerEpoch) * n.LayerDuration,
		PhaseShift: n.Poet.PhaseShift, CycleGap: n.Poet.CycleGap,
	}
	if s.cfg.StoredLayer == 0 {
		s.cfg.StoredLayer = storedLayer(s.schedule.RoundDuration())
	}
	var err error
	if s.trusted, err = s.followTrustedKeys(); err != nil {
		return nil, fmt.Errorf("poet: %w", err)
	}
	s.metrics = newMetrics(deps.Registry, s)
	health.Of(deps.Log).Watch((&roundWatch{service: s}).findings)
	return s, nil
}

// storedLayer returns the lowest layer of which all nodes fit in storedBytes, so that
// short rounds are proved at once: a proof recomputes 150 subtrees of 2^layer leaves. That
// takes two cores from the other services of the process, and can make their proposals late.
func storedLayer(round time.Duration) uint8 {
	const leavesPerSecond, storedBytes = 100_000, 256 << 20
	layer := uint8(1)
	leafBytes := round.Seconds() * leavesPerSecond * 32
	for layer < poet.DefaultStoredLayer && leafBytes/float64(uint64(1)<<layer) > storedBytes {
		layer++
	}
	return layer
}

func (s *Service) validate() error {
	var problems []error
	n := &s.cfg.Network
	epoch := time.Duration(n.LayersPerEpoch) * n.LayerDuration
	if n.Poet.CycleGap < 0 || n.Poet.CycleGap >= epoch {
		problems = append(problems,
			fmt.Errorf("network: the cycle gap must be shorter than an epoch, got an epoch of %s and a gap of %s",
				epoch, n.Poet.CycleGap))
	}
	if s.cfg.Listen == "" && s.cfg.Dir == "" {
		problems = append(problems, errors.New("nothing to do: set an address to listen on, a work directory or both"))
	}
	if s.cfg.ListenConfig != "" && !isLoopback(s.cfg.ListenConfig) {
		problems = append(problems,
			fmt.Errorf("configuration listener: %s has no authentication, so it must be a loopback address",
				s.cfg.ListenConfig))
	}
	if s.cfg.PowDifficulty > 256 {
		problems = append(problems, fmt.Errorf("pow difficulty: must be at most 256 bits, got %d", s.cfg.PowDifficulty))
	}
	if s.cfg.StoredLayer > poet.MaxStoredLayer {
		problems = append(problems, fmt.Errorf("stored layer: must be at most %[2]d, got %[1]d",
			s.cfg.StoredLayer, poet.MaxStoredLayer))
	}
	if s.deps.DB == nil || s.deps.Log == nil {
		problems = append(problems, errors.New("deps: DB and Log are required"))
	}
	return errors.Join(problems...)
}

func isLoopback(address string) bool {
	resolved, err := net.ResolveTCPAddr("tcp", address)
	return err == nil && resolved.IP.IsLoopback()
}

// withATX returns those of some keys that are known to have an ATX. If that cannot be read, all keys register like
// new ones, which usually needs no further work.
func (s *Service) withATX(ctx context.Context, keys []wire.NodeID) map[wire.NodeID]bool {
	known := make(map[wire.NodeID]bool)
	if s.deps.WithATX == nil {
		return known
	}
	found, err := s.deps.WithATX(ctx, keys)
	health.Of(s.deps.Log).Call(health.WorkFailing, "reading the ATXs of registrations", err)
	if err != nil {
		s.deps.Log.Warn("reading the ATXs of registrations failed", telemetry.KeyErr, err)
	}
	for _, key := range found {
		known[key] = true
	}
	return known
}

// Ready returns nil while the service serves requests and works.
func (s *Service) Ready() error {
	if err := s.lifecycle.Ready(); err != nil {
		return fmt.Errorf("poet: %w", err)
	}
	return nil
}

// Writable returns nil unless the directory of the rounds is read-only or hangs.
func (s *Service) Writable() error {
	if s.worker.Load() == nil {
		return nil
	}
	_, err := diskwatch.Run(context.Background(), s.cfg.Dir, diskTimeout, func(context.Context) (any, error) {
		defer diskwatch.Call(s.cfg.Dir)()
		f, err := os.OpenFile(filepath.Join(s.cfg.Dir, "probe"), os.O_WRONLY|os.O_CREATE, 0o600)
		if err != nil {
			return nil, err
		}
		return nil, f.Close()
	})
	return err
}

// diskTimeout is how long opening a file may take.
const diskTimeout = 10 * time.Second

// Run serves requests and works on rounds until ctx ends. It returns when everything it
// started has ended.
func (s *Service) Run(ctx context.Context) error {
	defer s.lifecycle.Advance(telemetry.Stopped)
	if err := store.Check(ctx, s.deps.DB, Schema()); err != nil {
		return fmt.Errorf("poet: %w", err)
	}
	identity, err := s.loadIdentity(ctx)
	if err != nil {
		return fmt.Errorf("poet: %w", err)
	}
	group, ctx := actor.NewGroup(ctx)
	proved := new(actor.Signal)
	if s.cfg.Listen != "" {
		if err := s.serve(ctx, group, identity, proved); err != nil {
			return fmt.Errorf("poet: %w", err)
		}
	}
	if s.cfg.Dir != "" {
		if err := s.startWorker(ctx, group, identity, proved); err != nil {
			group.Stop()
			return fmt.Errorf("poet: %w", err)
		}
	}
	s.lifecycle.Advance(telemetry.Serving)
	<-ctx.Done()
	s.lifecycle.Advance(telemetry.Draining)
	return group.Wait()
}

// loadIdentity returns the PoET's identity. The first start stores a random one, and a key file overrides the stored
// key. It fails if the database belongs to another calendar.
func (s *Service) loadIdentity(ctx context.Context) (db.Server, error) {
	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		return db.Server{}, err
	}
	challenge := make([]byte, 32)
	_, _ = rand.Read(challenge)
	c := s.schedule
	calendar := fmt.Sprintf("genesis %s, epoch %s, phase shift %s, cycle gap %s",
		c.Genesis.UTC().Format(time.RFC3339), c.EpochDuration, c.PhaseShift, c.CycleGap)
	stored, err := db.Claim(ctx, s.deps.DB, db.Server{Key: key, PowChallenge: challenge}, calendar)
	if err == nil && s.cfg.KeyFile != "" {
		stored.Key, err = keyfile.LoadSeed(s.cfg.KeyFile)
	}
	return stored, err
}

// startWorker starts the worker, which works on rounds whenever this replica holds the lease.
func (s *Service) startWorker(ctx context.Context, group *actor.Group, identity db.Server, proved *actor.Signal) error {
	if err := os.MkdirAll(s.cfg.Dir, 0o700); err != nil {
		return fmt.Errorf("work directory: %w", err)
	}
	holder, err := lease.New(s.deps.DB, lease.Config{
		Process: s.cfg.Process, Registry: s.deps.Registry,
		Able: s.Writable,
	}, s.deps.Log)
	if err != nil {
		return err
	}
	w := worker.New(worker.Config{
		Schedule: s.schedule, Dir: s.cfg.Dir, StoredLayer: s.cfg.StoredLayer, Nice: s.cfg.Nice,
		EnoughLeaves: s.cfg.EnoughLeaves, TickLeaves: s.cfg.Network.TickSize, Paused: s.deps.Paused,
	}, identity.Key.Public().(ed25519.PublicKey), s.deps.DB, s.deps.Log, s.deps.Now, func() {
		s.metrics.proved.Inc()
		proved.Notify()
	})
	s.worker.Store(w)
	group.Go(func() error { return lease.NewElection(holder, db.Worker).Run(ctx, w.Lead) })
	group.Go(func() error { return s.prune(ctx, w) })
	return nil
}
