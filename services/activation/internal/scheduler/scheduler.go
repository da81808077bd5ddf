package scheduler

import (
	"context"
	"errors"
	"log/slog"
	"runtime"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/post/workqueue"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/coinbases"
	"github.com/smeshery/smeshery/services/activation/internal/config"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/postservice"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/schedules"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/smeshing"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/storage"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/workerlistener"
	"github.com/smeshery/smeshery/services/activation/internal/tagstore"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
)

// Keys are the local identities. *keys.Keyring implements it.
type Keys interface {
	HolderID() string
	HasKey(wire.NodeID) bool
	All() []wire.NodeID
	Name(wire.NodeID) string
	Terms() map[wire.NodeID]lease.Term
	Sign(context.Context, []guard.Item) ([]guard.SignResult, error)
}

// Deps are the dependencies of a Scheduler; all but Registry are required.
type Deps struct {
	DB       *store.DB
	Bus      *bus.Conn
	Log      *slog.Logger
	Registry prometheus.Registerer
	Clock    clock.Clock
	Keys     Keys
	// Intake validates and stores local ATXs and downloaded PoET proofs like all others.
	Intake *intake.Intake
	// Posts verifies the proofs of post-workers and post-services.
	Posts intake.CPU
	// Synced reports whether identities take part in the network.
	Synced func() bool
	// HasCurrentATXs reports whether the node is synced, and has the ATXs of the current epoch.
	HasCurrentATXs func() bool
	// ClockDoubted reports whether the peers contradict the clock, or have yet to confirm it.
	ClockDoubted func() bool
	// AwaitsEvidence and IsAlone are as in smeshing.Deps.
	AwaitsEvidence, IsAlone func() bool
	// ClockWrong reports whether the peers contradict the clock.
	ClockWrong func() bool
	// NotifyOutbox wakes the outbox relay.
	NotifyOutbox func()
	// Queue gets the calls of all post-workers.
	Queue *workqueue.Local
	// IsCutOff reports whether Postgres does not reply to this process.
	IsCutOff func() bool
}

// Scheduler leads the identities that this process holds to their ATXs, and assigns the PoST work
// that they need.
type Scheduler struct {
	cfg       *config.Config
	deps      Deps
	tasks     *storage.Controller
	backend   workqueue.Backend
	provider  *storage.Provider
	poets     *poets.Servers
	schedules *schedules.Store
	coinbases *coinbases.Mirror
	tags      *tagstore.Store
	// smesher is nil where neither post-workers nor post-services are configured.
	smesher *smeshing.Smesher
	// listeners serve post-services; nil if none is configured, and before Start.
	listeners *postservice.Server
	// storage admits the storage workers of other machines.
	storage *workerlistener.Listener
	// settingsMu is held from reading or writing the settings until identities follow them.
	settingsMu sync.Mutex
	// changes wakes followChanges.
	changes actor.Signal
}

// New returns a Scheduler; it does no I/O.
func New(cfg *config.Config, deps Deps) (*Scheduler, error) {
	s := &Scheduler{cfg: cfg, deps: deps}
	queue := storage.New(deps.DB, deps.Bus, deps.Posts.Pool.Local(), storage.Config{
		Queue: tasks.Config{WorkerTimeout: cfg.WorkerTimeout, Timer: cfg.LeaseTimer(), Paused: deps.ClockWrong},
		Epoch: cfg.Network.LayerDuration * time.Duration(cfg.Network.LayersPerEpoch),
		Now:   deps.Clock.Now, Activation: cfg.Activation, Registration: s.registration,
		NotifyOutbox: deps.NotifyOutbox,
		Outlook:      &outlook.Node{Network: &cfg.Network, Schedules: cfg.Schedules},
	}, deps.Log, deps.Registry)
	s.tasks = queue
	s.coinbases = coinbases.NewMirror(deps.DB, cfg.Identities, cfg.Network.HRP, deps.Log)
	s.tags = tagstore.New(deps.DB, cfg.Identities, deps.Log)
	s.storage = workerlistener.New(cfg, workerlistener.Deps{
		DB: deps.DB, Bus: deps.Bus, Queue: deps.Queue, Notify: queue.Notify, IsCutOff: deps.IsCutOff,
		Log: deps.Log, Metrics: deps.Registry,
	})
	s.backend = workqueue.Backend{
		Queue: queue, Work: deps.Bus.Work(), Log: deps.Log,
		Calls: metric.CounterVec(deps.Registry, "smeshery_activation_queue_calls_total",
			"Calls from workers to the task queue, by response code.", "method", "code"),
	}
	s.provider = &storage.Provider{Controller: queue, Now: deps.Clock.Now}
	s.schedules = &schedules.Store{DB: deps.DB, Network: &s.cfg.Network, Set: cfg.Schedules, Now: deps.Clock.Now}
	var err error
	s.poets, err = poets.New(cfg.Schedules.All, poets.Config{
		PoetClient: cfg.Poet, Certifier: cfg.Certifier, RequestTimeout: cfg.Network.Poet.RequestTimeout,
		Registrations: 64, PowWorkers: int64(runtime.GOMAXPROCS(0) / 2),
	}, poets.Deps{
		Now: deps.Clock.Now, Log: deps.Log, Store: s.storePoet, Certificates: smeshing.Certificates{DB: deps.DB},
		Downloaded: func(address, round string, leaves uint64) { s.smesher.ReportDownload(address, round, leaves) },
	})
	if err != nil {
		return nil, err
	}
	if hasPostProvider := len(cfg.InitKeys) > 0 || s.hasPostListener(); !hasPostProvider {
		return s, nil
	}
	return s, s.newSmesher()
}

func (s *Scheduler) newSmesher() (err error) {
	cfg := s.cfg
	deps := &s.deps
	// This is the pause after all PoETs have failed. Only networks with short layers retry each second.
	retry := time.Second
	if cfg.Network.LayerDuration >= time.Minute {
		retry = cfg.Network.Hare3.PreroundDelay
	}
	s.smesher, err = smeshing.New(smeshing.Config{
		Network: cfg.Network, Coinbase: cfg.Coinbase, Activation: cfg.Activation, Units: cfg.Units,
		CheckCoinbase: cfg.Off, // otherwise the configuration must have one
		RetryInterval: retry, Keys: cfg.Identities, Schedules: cfg.Schedules,
		Reconcile: cfg.ShortInterval(), Repair: cfg.Network.LayerDuration,
	}, smeshing.Deps{
		DB: deps.DB, PostProvider: s.provider, PostVerifier: deps.Posts, Intake: deps.Intake, PoETs: s.poets,
		Sign: deps.Keys.Sign, Held: deps.Keys.Terms, Name: deps.Keys.Name, Clock: deps.Clock,
		Log: deps.Log, Registry: deps.Registry, NotifyOutbox: deps.NotifyOutbox, Synced: deps.Synced,
		HasCurrentATXs: deps.HasCurrentATXs, ClockDoubted: deps.ClockDoubted,
		AwaitsEvidence: deps.AwaitsEvidence, IsAlone: deps.IsAlone,
	})
	if err == nil && cfg.Off {
		s.smesher.PauseSupervised()
	}
	return err
}

// storePoet validates and stores a proof that this node downloaded from a PoET, like a fetched one.
func (s *Scheduler) storePoet(ctx context.Context, ref wire.PoetProofRef, encoded []byte) error {
	results, err := s.deps.Intake.Poets(ctx, []intake.PoetItem{{Ref: ref, Blob: encoded}})
	if err == nil {
		err = results[0]
	}
	return err
}

// Start resumes from the rows, and opens the listeners for post-services. If it succeeds, Run must be
// called.
func (s *Scheduler) Start(ctx context.Context) error {
	if err := s.checkConfirmations(ctx); err != nil {
		return err
	}
	// An earlier process with the same ExclusiveID had the same heartbeat, which must not keep its post-services.
	if err := s.tasks.ConfirmConnections(ctx, s.deps.Keys.HolderID(), nil); err != nil {
		return err
	}
	if s.cfg.ExclusiveID != "" && s.cfg.WorkerListener.Address == "" {
		// Where no other activation can run, none of its workers is left either.
		if err := s.tasks.RequeueAll(ctx); err != nil {
			return err
		}
	}
	if err := s.cancelInits(ctx); err != nil {
		return err
	}
	if err := s.restoreSettings(ctx); err != nil {
		return err
	}
	if err := s.storage.Open(ctx); err != nil {
		return err
	}
	if err := s.listen(); err != nil {
		s.storage.Close()
		return err
	}
	return nil
}

// Run runs the identity workers, the task queue and the listeners until ctx ends.
func (s *Scheduler) Run(ctx context.Context) error {
	defer s.recordCleanStop(context.WithoutCancel(ctx))
	group, ctx := actor.NewGroup(ctx)
	group.Go(func() error { return s.tasks.Run(ctx) })
	group.Spawn(func() { s.deps.Queue.Serve(ctx, s.backend) })
	group.Go(func() error { return s.storage.Run(ctx) })
	group.Spawn(func() { s.mirrorTags(ctx) })
	if s.listeners != nil {
		group.Go(func() error { return s.listeners.Run(ctx) })
	}
	if s.smesher != nil {
		group.Go(func() error { return s.smesher.Run(ctx) })
		group.Go(func() error { return s.smesher.Regossip(ctx) })
		group.Go(func() error { return s.followSettings(ctx) })
		group.Spawn(func() { s.poets.Watch(ctx) })
		group.Spawn(func() { s.followChanges(ctx) })
	}
	return group.Wait()
}

// Serve handles the requests of operators and the notifications for workers, until the connection drains.
func (s *Scheduler) Serve(ctx context.Context) error {
	queue := bus.Queue{Length: 64}
	_, e1 := bus.Serve(ctx, s.deps.Bus, contract.Smeshing(s.cfg.Replica), queue, s.smeshingWithDestinations)
	_, e2 := bus.Serve(ctx, s.deps.Bus, contract.ConfigureIdentity(s.cfg.Replica), queue, s.configureIdentity)
	_, e3 := bus.Serve(ctx, s.deps.Bus, contract.RequestData(), queue, s.requestData)
	_, e4 := bus.Serve(ctx, s.deps.Bus, contract.SetSchedule(), queue, s.setSchedule)
	_, e5 := bus.Serve(ctx, s.deps.Bus, contract.SetTags(), queue, withoutReply(s.setTags))
	return errors.Join(e1, e2, e3, e4, e5, s.serveFarm(ctx), s.tasks.Serve(ctx))
}

// NotifyLeases implements keys.Scheduler.
func (s *Scheduler) NotifyLeases() {
	if s.smesher != nil {
		s.smesher.Notify()
	}
}

// StopWorkers implements keys.Scheduler.
func (s *Scheduler) StopWorkers(ctx context.Context, ids []wire.NodeID) {
	if s.smesher != nil {
		s.smesher.StopWorkers(ctx, ids)
	}
}

// StalledFor implements keys.Scheduler.
func (s *Scheduler) StalledFor() time.Duration {
	if s.smesher == nil {
		return 0
	}
	return s.smesher.StalledFor()
}

// CancelTasks implements keys.Scheduler.
func (s *Scheduler) CancelTasks(ctx context.Context, id wire.NodeID) error {
	return s.tasks.Cancel(ctx, id)
}
