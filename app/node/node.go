package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node/recovery"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/diagnostics"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/platform/tracing/otlp"
	"github.com/smeshery/smeshery/internal/platform/version"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/internal/post/workqueue"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Config of a node.
type Config struct {
	// DataDir is the data directory; may be empty only with DatabaseURL.
	DataDir string
	// DatabaseURL is the URL of an external Postgres that services use (see
	// store.Config.URL), prepared with `smeshery node migrate`. Empty starts a private one.
	DatabaseURL string
	// AdminURL is the same database with the credentials of its owner, as for `smeshery node migrate`.
	// It is used for the migrations of a whole node and for recovery from a checkpoint, never
	// by services; optional.
	AdminURL string
	// NATS configures connections to an external NATS server. Without a URL, an embedded one
	// is started.
	NATS bus.Config
	// WorkerListener is the address at which activation admits workers; optional.
	WorkerListener string
	// Joined is set for a storage or k2pow worker, whose only target is post-worker.
	Joined *Joined
	// Targets are the services to run, by name; empty is all.
	Targets []string
	// Settings make the node participate in its network; see Configure. Without them it only
	// validates and stores what it receives.
	Settings *config.Config
	// Stop stops the process when an operator requests it over the API; may be nil.
	Stop    func()
	Network network.Params
	// Recovery is a checkpoint to restore, if that was not done before.
	Recovery recovery.Config
	// Now is the clock of all services.
	Now func() time.Time
	// Seed selects which labels of PoST proofs are verified.
	Seed []byte
	// Received returns when an ATX was received, for replays; may be nil.
	Received func(wire.ATXID) (time.Time, bool)
	Log      *slog.Logger
	// Waiting, if set, is called now and then during a slow start with the services that are not ready yet, and the
	// address of the console if that is open.
	Waiting func(services []string, console net.Addr)
	// DatabaseStopTimeout, if set, is the time for the clean shutdown of a private Postgres. It begins when the
	// services have stopped, so that they cannot use it up.
	DatabaseStopTimeout time.Duration

	// Observe, if set, stands between each service and its registry. The reference of metrics is made with it.
	Observe func(prometheus.Registerer) prometheus.Registerer

	// workerSettings are the network's settings, as storage workers get them.
	workerSettings []byte
}

// Node runs services in this process.
type Node struct {
	cfg      Config
	log      *slog.Logger
	url      string // the database for services
	modules  []module
	pow      *randomx.Lazy
	proofs   *postdata.Scheduler
	queue    *workqueue.Local
	database *postgres.Supervised // nil with a DatabaseURL
	server   *bus.Server
	reader   *store.DB
	watch    *databaseWatch
	client   *bus.Conn
	// diagnostics is nil without Settings.
	diagnostics *diagnostics.Process
	// cutOff is set while Postgres does not reply.
	cutOff atomic.Bool

	cancel     context.CancelFunc
	runs       actor.Group
	supervisor actor.Supervisor
	// check has the problems that the process and its services find in themselves.
	check *problems.SelfCheck
	// watchdog runs from the beginning of the start to the end of the stop, both of which may take long.
	watchdog *actor.Group
	// stages run the services, in the order of their stop.
	stages []stage
	// stopTracing sends the remaining spans.
	stopTracing func()

	mu      sync.Mutex
	running map[string]running
	// starting has the services that were not ready yet, with the error of their last attempt, or nil.
	starting map[string]error
	admin    net.Addr
	failed   chan struct{}
	err      error
}

// running is a service with its connections.
type running struct {
	service service
	db      *store.DB // nil if the service does not use Postgres
	// A worker that has joined a node has node, and all other services have bus.
	bus      *bus.Conn
	node     *joinedNode
	registry *prometheus.Registry
	// failure is set while the service waits for its restart. Its connections are closed then.
	failure error
}

// startLimit bounds the start of the database, which may include Postgres's crash recovery.
const startLimit = 10 * time.Minute

// Start starts the servers and the services, and returns when all services are ready, except for
// optional ones that have failed. After an error nothing is left running.
func Start(ctx context.Context, cfg Config) (*Node, error) {
	modules, err := selectModules(&cfg)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(modules, func(m module) bool { return m.name == contract.ActivationService }) {
		if err := randomx.Check(); err != nil {
			return nil, err
		}
	}
	return start(ctx, cfg, modules)
}

// start opens the database, then NATS, and then starts the modules. After an error it stops what it has started.
func start(ctx context.Context, cfg Config, modules []module) (_ *Node, err error) {
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	n := &Node{
		cfg: cfg, log: cfg.Log, url: cfg.DatabaseURL, modules: modules, queue: workqueue.NewLocal(),
		running: make(map[string]running), starting: make(map[string]error), failed: make(chan struct{}),
	}
	if err := n.checkRulesAreKnown(); err != nil {
		return nil, err
	}
	n.check = problems.NewSelfCheck()
	n.supervisor = actor.Supervisor{Log: n.log, Backoff: actor.Backoff{
		Initial: 100 * time.Millisecond, Max: 10 * time.Second, ResetAfter: time.Minute,
	}}
	n.stopTracing = otlp.Start(ctx, cfg.nameInTraces(), n.log)
	n.pow, n.proofs = sharedPost(&cfg)
	watchdog, untilStopped := actor.NewGroup(context.WithoutCancel(ctx))
	n.watchdog = watchdog
	watchdog.Spawn(func() { n.feedWatchdog(untilStopped) })
	defer func() {
		if err != nil {
			n.Stop(context.WithoutCancel(ctx))
		}
	}()
	if err := n.prepare(ctx); err != nil {
		return nil, err
	}
	if err := n.openBus(); err != nil {
		return nil, err
	}
	if err := n.startServices(ctx); err != nil {
		return nil, err
	}
	return n, nil
}

// nameInTraces returns smeshery for a whole node, and a name such as smeshery-state for a part of one.
func (c *Config) nameInTraces() string {
	return strings.Join(append([]string{"smeshery"}, c.Targets...), "-")
}

// prepare tests RandomX while the database starts, because each of them takes a core for about a second.
func (n *Node) prepare(ctx context.Context) error {
	var powErr, databaseErr error
	var selfTest actor.Group
	if n.cfg.Settings != nil && n.cfg.needsPow() {
		selfTest.Spawn(func() { powErr = n.pow.SelfTest() })
	}
	if slices.ContainsFunc(n.modules, func(m module) bool { return !m.noDatabase }) {
		databaseErr = n.prepareDatabase(ctx)
	}
	selfTest.Join()
	return cmp.Or(powErr, databaseErr)
}

// flagError adds the flag that names an external server to an error.
func (c *Config) flagError(flag, url string, err error) error {
	if url == "" {
		return err
	}
	return fmt.Errorf("%s: %w", flag, err)
}

func (n *Node) startServices(ctx context.Context) error {
	running, cancel := context.WithCancel(context.WithoutCancel(ctx))
	n.cancel = cancel
	context.AfterFunc(running, PauseBySignals(n.proofs, n.log))
	if n.meetsUnknownRules() {
		n.spawn(func() { n.watchForUnknownRules(running) })
	}
	if n.database != nil {
		n.spawn(func() { n.database.Supervise(running, n.fail) })
	}
	if n.reader != nil {
		n.watch = newDatabaseWatch(n.leaveDatabase)
		if err := n.watch.database().check(ctx, n.reader); err != nil {
			return err
		}
		n.spawn(func() { n.monitorDatabase(running) })
	}
	if n.cfg.Settings != nil {
		check := newSelfCheck(running, n, n.cfg.needSpace())
		n.spawn(func() { n.supervisor.Supervise(running, "self-check", check.run) })
		if n.reader != nil && n.cfg.DatabaseURL != "" {
			refused := store.NewLoginRefused()
			check.process.MustRegister(refused)
			n.spawn(func() { n.monitorLogins(running, refused) })
		}
		build := version.Get()
		metrics := n.gatherer(check.process, telemetry.NewProcessRegistry(build.Version, build.Commit))
		n.diagnostics = n.newDiagnostics(metrics)
		if err := n.serveAdmin(ctx, running, metrics); err != nil {
			return err
		}
	}
	if err := n.startModules(ctx, running); err != nil {
		return err
	}
	if n.isWholeNetwork() {
		n.spawn(func() { n.watchForPause(running) })
	}
	return nil
}

// Bus is the supervisor's connection to NATS; nil in a process that runs only some services.
func (n *Node) Bus() *bus.Conn { return n.client }

// DB is a read-only connection to the tables of all services; nil in a process that is only a post-worker.
func (n *Node) DB() *store.DB { return n.reader }

// Failed is closed when the node fails permanently.
func (n *Node) Failed() <-chan struct{} { return n.failed }

// Err is the reason of the failure; nil before Failed is closed.
func (n *Node) Err() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.err
}

// fail stores the first reason and closes failed.
func (n *Node) fail(err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.err == nil {
		n.err = err
		close(n.failed)
	}
}

// spawn starts a goroutine that Stop waits for. It has no supervisor above it, so a panic stops the node.
func (n *Node) spawn(f func()) { n.spawnIn(&n.runs, f) }

func (n *Node) spawnIn(group *actor.Group, f func()) {
	group.Spawn(func() {
		if err := actor.Safely(func() error { f(); return nil }); err != nil {
			n.fail(err)
		}
	})
}

// Gather collects the metrics of all services that run.
func (n *Node) Gather() (prometheus.Gatherers, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.running) == 0 {
		return nil, errors.New("no service is running")
	}
	out := make(prometheus.Gatherers, 0, len(n.running))
	for _, name := range slices.Sorted(maps.Keys(n.running)) {
		out = append(out, n.running[name].registry)
	}
	return out, nil
}

// Stop stops the services, then NATS, then the database. If ctx ends first, the database is
// stopped immediately and runs crash recovery at its next start.
func (n *Node) Stop(ctx context.Context) {
	defer n.watchdog.Stop()
	defer n.stopTracing()
	for _, s := range n.stages {
		s.stop()
	}
	if n.cancel != nil {
		n.cancel()
		n.runs.Join()
	}
	n.pow.Close()
	if n.client != nil {
		n.client.Close()
	}
	if n.server != nil {
		n.server.Stop()
	}
	if n.reader != nil {
		n.reader.Close()
	}
	if n.database != nil {
		n.stopDatabase(ctx)
	}
}
