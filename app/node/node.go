package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/app/node/recovery"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/bulk"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Config of a node.
type Config struct {
	// DataDir is the data directory; may be empty only with DatabaseURL.
	DataDir string
	// DatabaseURL is the URL of an external Postgres that services use (see
	// store.Config.URL), prepared with `smeshery migrate`. Empty starts a private one.
	DatabaseURL string
	// AdminURL is the same database with the login of its owner, as for `smeshery migrate`.
	// It is used for the migrations of a whole node and for recovery from a checkpoint, never
	// by services; optional.
	AdminURL string
	// NATS configures connections to an external NATS server. Without a URL, an embedded one
	// is started.
	NATS bus.Config
	// StorageListener is the address at which the embedded server admits storage workers; optional.
	StorageListener string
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

	// token is the token of the private API.
	token string
}

// Node runs services in this process.
type Node struct {
	cfg      Config
	log      *slog.Logger
	url      string // the database for services
	modules  []module
	pow      *randomx.Lazy
	proofs   *postdata.Scheduler
	database *postgres.Supervised // nil with a DatabaseURL
	server   *bus.Server
	reader   *store.DB
	watch    databaseWatch
	client   *bus.Conn
	// cutOff is set while Postgres does not reply.
	cutOff atomic.Bool

	cancel     context.CancelFunc
	runs       actor.Group
	supervisor actor.Supervisor
	// stages run the services, in the order of their stop.
	stages []stage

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
	service  service
	db       *store.DB // nil if the service does not use Postgres
	bus      *bus.Conn
	registry *prometheus.Registry
}

// startLimit bounds the start of the servers, which may include Postgres's crash recovery.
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

func start(ctx context.Context, cfg Config, modules []module) (_ *Node, err error) {
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	n := &Node{
		cfg: cfg, log: cfg.Log, url: cfg.DatabaseURL, modules: modules,
		running: make(map[string]running), starting: make(map[string]error), failed: make(chan struct{}),
	}
	n.supervisor = actor.Supervisor{Log: n.log, Backoff: actor.Backoff{
		Initial: 100 * time.Millisecond, Max: 10 * time.Second, ResetAfter: time.Minute,
	}}
	n.pow, n.proofs = sharedPost(&cfg)
	defer func() {
		if err != nil {
			n.Stop(context.WithoutCancel(ctx))
		}
	}()
	if err := n.prepare(ctx); err != nil {
		return nil, err
	}
	serving, served := context.WithTimeout(ctx, startLimit)
	defer served()
	if err := n.openBus(serving); err != nil {
		return nil, err
	}
	if err := n.startServices(ctx); err != nil {
		return nil, err
	}
	return n, nil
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

// prepareDatabase opens the database, and migrates it or checks that it is migrated.
func (n *Node) prepareDatabase(ctx context.Context) (err error) {
	starting, done := context.WithTimeout(ctx, startLimit)
	defer done()
	if err := n.openDatabase(starting); err != nil {
		return err
	}
	// A process with some services may start beside others of an older release.
	if whole := n.database != nil || len(n.cfg.Targets) == 0; whole && n.cfg.AdminURL != "" {
		if err := store.Migrate(starting, n.cfg.AdminURL, Schemas()...); err != nil {
			return n.cfg.flagError("--database-admin", n.cfg.DatabaseURL, err)
		}
	}
	if n.reader, err = store.Open(starting, store.Config{URL: n.url, ReadOnly: true}); err != nil {
		return n.cfg.flagError("--database", n.cfg.DatabaseURL, err)
	}
	// Services read each other's tables, so all schemas must be compatible.
	newer, err := store.Newer(starting, n.reader, Schemas()...)
	if err != nil {
		return n.cfg.flagError("--database", n.cfg.DatabaseURL, err)
	}
	if len(newer) > 0 {
		n.log.Info("database was migrated by a newer release that is compatible with this one", "schemas", newer)
	}
	if err := bulk.CheckComplete(starting, n.reader); err != nil {
		return n.cfg.flagError("--database", n.cfg.DatabaseURL, err)
	}
	// Restoring a checkpoint may take longer than startLimit.
	if err := n.cfg.recover(ctx, n.reader, n.log); err != nil {
		return n.cfg.flagError("--database", n.cfg.DatabaseURL, err)
	}
	return nil
}

// flagError adds the flag that names an external server to an error.
func (c *Config) flagError(flag, url string, err error) error {
	if url == "" {
		return err
	}
	return fmt.Errorf("%s: %w", flag, err)
}

// openDatabase starts a private Postgres, or waits for an external one that is starting.
func (n *Node) openDatabase(ctx context.Context) (err error) {
	if n.cfg.DatabaseURL != "" {
		return n.awaitDatabase(ctx)
	}
	dir, err := filepath.Abs(n.cfg.DataDir)
	if err != nil {
		return err
	}
	n.cfg.DataDir = dir
	if err := os.MkdirAll(dir, 0o711); err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	if n.database, err = postgres.StartSupervised(ctx, postgres.Config{
		Dir: filepath.Join(dir, postgres.Dir), Log: n.log,
	}); err != nil {
		if Full(err) {
			err = fmt.Errorf("not enough disk space for a database in %s; at least 1.2 GiB must be free: %w", dir, err)
		}
		return err
	}
	n.cfg.AdminURL = n.database.URL()
	if n.url, err = store.WithoutUser(n.cfg.AdminURL); err != nil {
		return err
	}
	return claimDir(dir, n.cfg.Network.Genesis) // only now, with the directory's lock
}

// recover restores a checkpoint if one is configured and needed. The restored layer comes
// from the database, not from the configuration.
func (c *Config) recover(ctx context.Context, db store.Querier, log *slog.Logger) error {
	restored, err := CheckNetwork(ctx, db, c.Network.Genesis)
	if err != nil {
		return err
	}
	if slices.Equal(c.Targets, []string{contract.PoetService}) {
		return nil // it reads no history, and must not depend on the server of the checkpoint
	}
	if err := c.checkRules(ctx, db); err != nil {
		return err
	}
	if needed, _ := checkpoint.Recovery(restored, c.Recovery.Layer); c.Recovery.URI != "" && needed {
		if c.AdminURL == "" {
			return fmt.Errorf("%w: --database-admin is missing", recovery.ErrRole)
		}
		done, err := recovery.Recover(ctx, c.Recovery, recovery.Deps{
			Database: c.AdminURL, Network: c.Network, Now: c.Now, Log: log,
		})
		if err != nil {
			return err
		}
		restored = done
	}
	c.Network.Restored = restored
	return nil
}

// Recover restores the checkpoint that settings name in a migrated database, if that is needed. It is for nodes whose
// services must not have ownerURL, the login of the database's owner.
func Recover(ctx context.Context, settings *config.Config, ownerURL string, log *slog.Logger) error {
	cfg, err := configOf(settings)
	if err != nil {
		return err
	}
	cfg.Targets = nil
	cfg.AdminURL = ownerURL
	cfg.Now = time.Now
	conn, err := store.Connect(ctx, ownerURL)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close(context.WithoutCancel(ctx)) }()
	return cfg.recover(ctx, conn, log)
}

// bus returns the NATS configuration of a service or the supervisor.
func (c *Config) bus(service string, embedded *bus.Server) bus.Config {
	cfg := c.NATS
	cfg.Service = service
	cfg.Server = embedded
	// The gateway replies at once, and reports what is starting.
	if c.Settings != nil && service != contract.APIService && service != contract.SupervisorAccount {
		cfg.Startup = startup
	}
	return cfg
}

func (n *Node) openBus(ctx context.Context) (err error) {
	if n.cfg.NATS.URL == "" {
		if err := n.startServer(); err != nil {
			return err
		}
	}
	if n.server == nil && len(n.cfg.Targets) > 0 {
		return nil // another process supervises the node, and activation makes the streams
	}
	n.client, err = bus.Connect(n.cfg.bus(contract.SupervisorAccount, n.server), bus.Deps{Log: n.log})
	if err != nil {
		return n.cfg.flagError("--nats", n.cfg.NATS.URL, err)
	}
	return bus.EnsureStreams(ctx, n.client)
}

// startServer starts an embedded NATS server. A live node keeps its streams, so that
// clients can resume reading events. Otherwise they are removed: the database has all of it.
func (n *Node) startServer() (err error) {
	streams := ""
	if n.cfg.DataDir != "" && (n.cfg.DatabaseURL == "" || n.cfg.Settings != nil) {
		streams = filepath.Join(n.cfg.DataDir, "nats")
	}
	if streams != "" && n.cfg.Settings == nil {
		if err := os.RemoveAll(streams); err != nil {
			return fmt.Errorf("removing streams of the last run: %w", err)
		}
	}
	n.server, err = bus.StartServer(bus.ServerConfig{
		Name: "smeshery", StoreDir: streams, Log: n.log,
		Listen: n.cfg.StorageListener, Credentials: filepath.Join(n.cfg.DataDir, datadir.StorageServer),
	})
	if err != nil && strings.Contains(err.Error(), "insufficient storage") {
		err = fmt.Errorf("not enough disk space for streams in %s; at least 1.2 GiB must be free: %w",
			n.cfg.DataDir, err)
	}
	return err
}

func (n *Node) startServices(ctx context.Context) error {
	running, cancel := context.WithCancel(context.WithoutCancel(ctx))
	n.cancel = cancel
	context.AfterFunc(running, PauseBySignals(n.proofs, n.log))
	if n.database != nil {
		n.spawn(func() { n.database.Supervise(running, n.fail) })
	}
	if n.reader != nil {
		if _, err := n.watch.check(ctx, n.reader); err != nil {
			return err
		}
		n.spawn(func() { n.monitorDatabase(running) })
	}
	if n.cfg.Settings != nil {
		check := newSelfCheck(n, n.cfg.needSpace())
		n.spawn(func() { n.supervisor.Supervise(running, "self-check", check.run) })
		if err := n.serveAdmin(ctx, running, check.process); err != nil {
			return err
		}
	}
	return n.startModules(ctx, running)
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

func (n *Node) stopDatabase(ctx context.Context) {
	if timeout := n.cfg.DatabaseStopTimeout; timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	n.database.Stop(ctx)
}
