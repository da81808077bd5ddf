package activation

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/syncview"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/post/workqueue"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/config"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/keys"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/postservice"
	"github.com/smeshery/smeshery/services/activation/internal/validator"
)

// Config is the service's configuration.
type Config = config.Config

// Deps are the service's dependencies. DB, Bus, Log and Now are required.
type Deps struct {
	// DB acts as the writer of the schema "activation".
	DB *store.DB
	// Bus is connected as the service "activation".
	Bus      *bus.Conn
	Log      *slog.Logger
	Registry prometheus.Registerer
	// Now is the clock; a replay moves it by hand.
	Now func() time.Time
	// Timer is the machine's timer if nil.
	Timer clock.Timer
	// Received returns when an ATX was received originally, for a replay; nil or false use the
	// clock.
	Received func(wire.ATXID) (time.Time, bool)
	// Pow verifies proofs of work; nil loads the RandomX library at the first one.
	Pow post.PowHasher
	// Proving, if set, reports whether this process makes a PoST proof.
	Proving func() bool
	// Queue is how post-workers reach the task queue while the service runs. It is needed for a worker in this process.
	Queue *workqueue.Local
	// IsCutOff, if set, reports whether Postgres does not reply to this process.
	IsCutOff func() bool
}

// WorkerListener configures the listener for workers on other machines.
type WorkerListener = config.WorkerListener

// PostServices configures the listeners for post-services on other machines.
type PostServices = postservice.Config

// Service is the activation service of one process.
type Service struct {
	cfg       Config
	deps      Deps
	lifecycle telemetry.Lifecycle
	outbox    *outbox.Relay
	gossip    *syncview.View

	keyring   *keys.Keyring
	validator *validator.Validator
	scheduler *scheduler.Scheduler
	holder    *keys.Holder
}

// Schema returns the service's tables in Postgres.
func Schema() store.Schema {
	return store.Schema{
		Name: "activation", Parts: []store.Part{outbox.Part(), lease.Part(), db.Part()},
		AppendOnly: []string{"audit"},
	}
}

// New validates the configuration; it does no I/O.
func New(cfg Config, deps Deps) (*Service, error) {
	if err := validate(&cfg, &deps); err != nil {
		return nil, fmt.Errorf("activation: %w", err)
	}
	cfg.Workers = cmp.Or(cfg.Workers, runtime.GOMAXPROCS(0))
	cfg.Replica = cmp.Or(cfg.Replica, contract.ActivationService)
	if len(cfg.Schedules.All) == 0 {
		cfg.Schedules = schedule.Only(&cfg.Network)
	}
	if deps.IsCutOff == nil {
		deps.IsCutOff = func() bool { return false }
	}
	s := &Service{cfg: cfg, deps: deps}
	if err := s.compose(); err != nil {
		return nil, fmt.Errorf("activation: %w", err)
	}
	return s, nil
}

// validate returns all problems of the configuration and the dependencies at once.
func validate(cfg *Config, deps *Deps) error {
	var problems []error
	n := &cfg.Network
	hasTiming := n.LayersPerEpoch > 0 && n.LayerDuration > 0 && n.TickSize > 0
	if !hasTiming {
		problems = append(problems, errors.New("network: layers per epoch, layer duration and tick size must be set"))
	}
	if err := atx.Versions(n.ATXVersions).Validate(); err != nil {
		problems = append(problems, fmt.Errorf("network: %w", err))
	}
	if len(cfg.Seed) == 0 {
		problems = append(problems, errors.New("seed: must not be empty"))
	}
	lacksDependency := deps.DB == nil || deps.Bus == nil || deps.Log == nil || deps.Now == nil
	if lacksDependency {
		problems = append(problems, errors.New("deps: DB, Bus, Log and Now are required"))
	}
	return errors.Join(problems...)
}

// Degraded returns nil while this process can sign, and holds the leases of its shard of the identities.
func (s *Service) Degraded() error { return cmp.Or(s.Writable(), s.holder.Degraded()) }

// Writable returns nil while this process can write the signing records beside its keys.
func (s *Service) Writable() error { return s.holder.Writable() }

// Ready returns nil while the service validates and signs.
func (s *Service) Ready() error {
	if err := s.lifecycle.Ready(); err != nil {
		return fmt.Errorf("activation: %w", err)
	}
	return s.deps.Bus.Ready()
}
