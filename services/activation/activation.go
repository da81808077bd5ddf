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
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/internal/domain/syncview"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/keys"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/postservice"
	"github.com/smeshery/smeshery/services/activation/internal/validator"
)

// Config is the service's configuration.
type Config struct {
	// Network has the network's parameters.
	Network network.Params
	// Live makes the service follow gossip: messages are ignored, and identities wait, until
	// the node is synced. A replay has nothing to follow.
	Live bool
	// Identities is a directory of key files; without it the service validates only and signs
	// nothing.
	Identities string
	// DatabaseDir is the directory of a Postgres that belongs to this node alone; empty for an external one. By it
	// the node notices that its data directory is a copy.
	DatabaseDir string
	// TransferSecret opens the keys that are imported into the running node; default keyfile.SecretIn(Identities).
	TransferSecret keyfile.TransferSecret
	// Seed chooses which labels of others' PoST proofs are verified. Peers must not know it, or
	// they could send proofs that are wrong elsewhere.
	Seed []byte
	// Replica names this process in leases and subjects; default "activation".
	Replica string
	// LeaseTTL is how long a lease outlives the process that holds it; default 15 s.
	LeaseTTL time.Duration
	// Workers is how many PoST proofs are verified at a time; default one per core.
	Workers int
	// MinWorkers replaces Workers while Deps.Proving; default 1.
	MinWorkers int
	// SkipPosts accepts the PoST proofs of ATXs unverified (spec 04 §11), so that anybody can claim
	// any weight: for measurements, and with trusted peers only.
	SkipPosts bool
	// GossipQueue and SyncQueue bound the ATXs that wait for validation; default 4096 and 8192.
	GossipQueue, SyncQueue int
	// Batch is the largest number of ATXs that are validated together; default 1024.
	Batch int
	// Retention deletes the bodies of old ATXs.
	Retention Retention
	// PostServices are the listeners for post-services on other machines.
	PostServices PostServices
	// WorkerTimeout is how long a post-worker may send no heartbeat before others may take its
	// tasks; default contract.WorkerTimeout.
	WorkerTimeout time.Duration
	// ExclusiveID lets a process that was killed take over its own leases at once. Set it only
	// where something else prevents a second process with the same ID, such as the lock on a data
	// directory.
	ExclusiveID string
	// Schedules has the PoETs that identities register with; default the network's times without PoETs.
	Schedules schedule.Set
	// Coinbase receives the rewards of all identities.
	Coinbase wire.Address
	// Smeshing configures the identities' way to their ATXs.
	Smeshing Smeshing
	// Drain bounds how long a stop waits for accepted requests; default 30 s.
	Drain time.Duration
}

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
}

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
	cfg.setDefaults()
	s := &Service{cfg: cfg, deps: deps}
	if err := s.compose(); err != nil {
		return nil, fmt.Errorf("activation: %w", err)
	}
	return s, nil
}

func validate(cfg *Config, deps *Deps) error {
	var problems []error
	n := &cfg.Network
	if n.LayersPerEpoch == 0 || n.LayerDuration <= 0 || n.TickSize == 0 {
		problems = append(problems, errors.New("network: layers per epoch, layer duration and tick size must be set"))
	}
	if err := atx.Versions(n.ATXVersions).Validate(); err != nil {
		problems = append(problems, fmt.Errorf("network: %w", err))
	}
	if len(cfg.Seed) == 0 {
		problems = append(problems, errors.New("seed: must not be empty"))
	}
	if deps.DB == nil || deps.Bus == nil || deps.Log == nil || deps.Now == nil {
		problems = append(problems, errors.New("deps: DB, Bus, Log and Now are required"))
	}
	return errors.Join(problems...)
}

func (c *Config) setDefaults() {
	or := func(v *int, def int) {
		if *v <= 0 {
			*v = def
		}
	}
	or(&c.Workers, runtime.GOMAXPROCS(0))
	or(&c.GossipQueue, 4096)
	or(&c.SyncQueue, 8192)
	or(&c.Batch, 1024)
	if c.Replica == "" {
		c.Replica = contract.ActivationService
	}
	if c.LeaseTTL <= 0 {
		c.LeaseTTL = 15 * time.Second
	}
	if len(c.Schedules.All) == 0 {
		c.Schedules = schedule.Only(&c.Network)
	}
	c.Smeshing.setDefaults(&c.Network)
	if c.Drain <= 0 {
		c.Drain = 30 * time.Second
	}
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
