package node

import (
	"context"
	"fmt"
	"maps"
	"net"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/engine/postdata"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
	"github.com/smeshery/smeshery/services/consensus"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/p2p"
	"github.com/smeshery/smeshery/services/poet"
	postworker "github.com/smeshery/smeshery/services/post-worker"
	"github.com/smeshery/smeshery/services/state"
)

// Live configures a node that participates in its network.
type Live struct {
	// Standalone: this node is the whole network.
	Standalone bool
	// Bootstrap is the source of beacons and active sets that the protocols cannot make.
	Bootstrap consensus.BootstrapConfig
	// Prune configures the deletion of old certificates and active sets.
	Prune consensus.PruneConfig
	// Peers configures connections to peers; nil is none.
	Peers *p2p.Config
	// Sync configures syncing from peers; nil is none.
	Sync *gossip.SyncConfig
	// Replica names this process among those that run the same service. Empty if it is the
	// only one.
	Replica string
	// Identities is the directory of key files.
	Identities string
	// Coinbase receives the rewards of all identities.
	Coinbase wire.Address
	// Smeshing configures identities: whether they wait for an operator, the size of their
	// PoST data, how often requests are retried.
	Smeshing activation.Smeshing
	// Worker configures how PoST data is initialized and proved; the node sets its other
	// fields.
	Worker postworker.Config
	// Verifiers is how many PoST proofs are verified at a time, MinVerifiers that while the process
	// proves; default one per core, and 1.
	Verifiers, MinVerifiers int
	// SkipPosts accepts the PoST proofs of ATXs unverified.
	SkipPosts bool
	// LightPow prevents the RandomX dataset of 2080 MiB.
	LightPow bool
	// PoETs are the URLs of the PoETs to register with.
	PoETs []string
	// PoetListen and PoetRPC are the listeners of this process's PoET, for HTTP and gRPC.
	PoetListen, PoetRPC string
	// PoetDir and PostDir are the directories of PoET rounds and of PoST data.
	PoetDir, PostDir string
	// PoetPowDifficulty and PoetRegistrations are those of poet.Config.
	PoetPowDifficulty uint32
	PoetRegistrations int
	// Admission limits the connections of the PoET's listeners.
	Admission connlimit.Limits
	// PostServices configures the listeners for remote post-services.
	PostServices activation.PostServices
	// Stop stops the process when an operator requests it over the API; may be nil.
	Stop func()
	// API configures the gateway; the node sets its Network.
	API apigateway.Config
	// Admin is the address of the admin server with metrics and health; empty is none.
	Admin string
	// Profiles: the admin server serves pprof, too.
	Profiles bool
	// Version and Build (the commit) are reported by metrics and API.
	Version, Build string
}

// exclusiveID is the id for leases of a process that no other can run beside, because of
// the data directory's lock; empty if others can.
func (c *Config) exclusiveID() string {
	if c.NATS.URL == "" && c.DatabaseURL == "" {
		return "sole"
	}
	return ""
}

// replica is the name of this process among the replicas of a service. It must be valid as
// a token of NATS subjects.
func (c *Config) replica(service string) string {
	if c.Live.Replica == "" {
		return service
	}
	return c.Live.Replica
}

// connections is the size of a service's pool of Postgres connections. It is small, since
// all services of a machine share one server.
func (l *Live) connections() int { return 8 }

// peering returns the settings for peers and for syncing from them. A network that was restored
// from a checkpoint is another one to peers: it has another effective genesis.
func peering(cfg *Config) (peers *p2p.Config, sync *gossip.SyncConfig) {
	if cfg.Live.Peers != nil {
		peers = new(*cfg.Live.Peers)
		peers.Network = cfg.Network
	}
	if cfg.Live.Sync != nil {
		sync = new(*cfg.Live.Sync)
		sync.Network = cfg.Network
	}
	return peers, sync
}

// live are the services of a node that participates in its network, in the order of their
// start.
func live() []module {
	return []module{
		{name: contract.GossipService, schema: gossip.Schema(), build: func(cfg Config, w wiring) (service, error) {
			deps := gossip.Deps{DB: w.db, Bus: w.bus, Log: w.log, Registry: w.registry}
			peers, sync := peering(&cfg)
			if peers != nil {
				host, err := p2p.Listen(*peers, p2p.Deps{Log: w.log, Registry: w.registry, Now: cfg.Now})
				if err != nil {
					return nil, err
				}
				deps.Network = host
			}
			return gossip.New(gossip.Config{
				Standalone: cfg.Live.Standalone, Sync: sync, Hare4: cfg.Network.Hare4.Enable,
				Replica: cfg.replica(contract.GossipService), ExclusiveID: cfg.exclusiveID(), LeaseTTL: cfg.LeaseTTL,
			}, deps)
		}},
		{name: contract.PoetService, schema: poet.Schema(), build: func(cfg Config, w wiring) (service, error) {
			return poet.New(poet.Config{
				Network: cfg.Network, Listen: cfg.Live.PoetListen, ListenRPC: cfg.Live.PoetRPC, Dir: cfg.Live.PoetDir, Nice: 10,
				PowDifficulty: cfg.Live.PoetPowDifficulty, Registrations: cfg.Live.PoetRegistrations, Admission: cfg.Live.Admission,
				Replica: cfg.replica(contract.PoetService), ExclusiveID: cfg.exclusiveID(), LeaseTTL: cfg.LeaseTTL,
			}, poet.Deps{DB: w.db, Log: w.log, Registry: w.registry, Now: cfg.Now})
		}},
		{name: contract.ActivationService, schema: activation.Schema(), build: func(cfg Config, w wiring) (service, error) {
			return activation.New(activationConfig(&cfg), activation.Deps{
				DB: w.db, Bus: w.bus, Log: w.log, Registry: w.registry, Now: cfg.Now, Pow: w.pow, Proving: w.proofs.Proving,
			})
		}},
		{name: contract.PostWorkerService, noDatabase: true, build: func(cfg Config, w wiring) (service, error) {
			return postworker.New(workerConfig(&cfg), postworker.Deps{
				Bus: w.bus, Log: w.log, Registry: w.registry, Pow: w.pow, Scheduler: w.proofs,
			})
		}},
		{name: contract.StateService, schema: state.Schema(), build: func(cfg Config, w wiring) (service, error) {
			return state.New(state.Config{
				Network: cfg.Network, Replica: cfg.replica(contract.StateService), ExclusiveID: cfg.exclusiveID(), LeaseTTL: cfg.LeaseTTL,
			}, state.Deps{DB: w.db, Bus: w.bus, Log: w.log, Registry: w.registry, Now: cfg.Now})
		}},
		{name: contract.ConsensusService, schema: consensus.Schema(), build: func(cfg Config, w wiring) (service, error) {
			return consensus.New(consensus.Config{
				Network: cfg.Network, Live: true, Standalone: cfg.Live.Standalone, Bootstrap: cfg.Live.Bootstrap, Prune: cfg.Live.Prune,
				Replica: cfg.replica(contract.ConsensusService), ExclusiveID: cfg.exclusiveID(), LeaseTTL: cfg.LeaseTTL,
			}, consensus.Deps{DB: w.db, Bus: w.bus, Log: w.log, Registry: w.registry, Now: cfg.Now})
		}},
		{name: contract.APIService, build: func(cfg Config, w wiring) (service, error) {
			api := cfg.Live.API
			api.Network, api.Version, api.Build = cfg.Network, cfg.Live.Version, cfg.Live.Build
			api.Data.Dir, api.Data.MaxFileSize = cfg.Live.PostDir, cfg.Live.Worker.MaxFileSize
			return apigateway.New(api, apigateway.Deps{
				DB: w.db, Bus: w.bus, Log: w.log, Registry: w.registry, Now: cfg.Now, Levels: w.levels, Stop: cfg.Live.Stop,
			})
		}},
	}
}

// workerTimeout is the time without heartbeats after which a local worker is lost.
const workerTimeout = 5 * time.Second

// workerConfig configures the post-worker. Small PoST data is initialized for several
// identities in parallel.
func workerConfig(cfg *Config) postworker.Config {
	out := cfg.Live.Worker
	out.Heartbeat, out.Retry = workerTimeout/5, min(time.Minute, cfg.Network.LayerDuration)
	out.Network, out.DataDir, out.Name = cfg.Network, cfg.Live.PostDir, cfg.Live.Replica
	out.Place = cfg.exclusiveID() // survives a change of the host name
	if labels := cfg.Network.Post.LabelsPerUnit * uint64(max(cfg.Live.Smeshing.Units, cfg.Network.Post.MinNumUnits)); labels < 1<<20 {
		out.Inits, out.Threads = runtime.GOMAXPROCS(0), 1
	}
	return out
}

// serveAdmin starts the admin server of the process.
func (n *Node) serveAdmin(ctx, running context.Context, checked prometheus.Gatherer) error {
	if n.cfg.Live.Admin == "" {
		return nil
	}
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", n.cfg.Live.Admin)
	if err != nil {
		return fmt.Errorf("cannot listen for metrics: %w", err)
	}
	n.admin = l.Addr()
	admin := telemetry.Admin{
		Metrics: n.gatherer(checked, telemetry.NewProcessRegistry(n.cfg.Live.Version, n.cfg.Live.Build)),
		Ready:   make(map[string]func() error), Profiles: n.cfg.Live.Profiles, Log: n.log,
	}
	admin.UntilGracefulShutdown = func() time.Duration { return n.cfg.Network.UntilGracefulShutdown(n.cfg.Now()) }
	for _, m := range n.modules {
		admin.Ready[m.name] = func() error { return n.ready(m.name) }
	}
	n.spawn(func() {
		if err := admin.Serve(running, l); err != nil {
			n.log.Error("admin server failed", "err", err)
		}
	})
	return nil
}

// gatherer collects the metrics of the process and of the services that run at the time.
func (n *Node) gatherer(process ...prometheus.Gatherer) prometheus.Gatherer {
	return prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
		n.mu.Lock()
		all := prometheus.Gatherers(slices.Clone(process))
		for _, name := range slices.Sorted(maps.Keys(n.running)) {
			all = append(all, n.running[name].registry)
		}
		n.mu.Unlock()
		return all.Gather()
	})
}

// ready returns nil if a service is ready (serving, or on standby), can write to its
// database, and is not degraded. A start only waits for the service's Ready: catching up
// with a network may take hours.
func (n *Node) ready(name string) error {
	n.mu.Lock()
	r, ok := n.running[name]
	n.mu.Unlock()
	if !ok {
		return fmt.Errorf("%s has not started", name)
	}
	if err := r.service.Ready(); err != nil {
		return err
	}
	if r.db != nil {
		if err := r.db.Writable(); err != nil {
			return err
		}
	}
	if s, ok := r.service.(interface{ Degraded() error }); ok {
		return s.Degraded()
	}
	return nil
}

// Stalled returns the reason why the network makes no blocks, if a service of this process
// knows one; else nil.
func (n *Node) Stalled() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, r := range n.running {
		if s, ok := r.service.(interface{ Stalled() error }); ok {
			if err := s.Stalled(); err != nil {
				return err
			}
		}
	}
	return nil
}

// AdminAddr is the address of the admin server; nil if there is none.
func (n *Node) AdminAddr() net.Addr { return n.admin }

// APIAddr is the address of a listener of the gateway; nil if it is not open.
func (n *Node) APIAddr(listener string) net.Addr {
	if s := n.api(); s != nil {
		return s.Addr(listener)
	}
	return nil
}

// Directories returns the default directories in a data directory.
func Directories(dir string) (identities, poetDir, postDir string) {
	return filepath.Join(dir, "identities"), filepath.Join(dir, "poet"), filepath.Join(dir, "post")
}

// activationConfig configures the activation service.
func activationConfig(cfg *Config) activation.Config {
	smeshing := cfg.Live.Smeshing
	smeshing.DataRoots = append(postdata.Roots{cfg.Live.PostDir}, cfg.Live.Worker.DataRoots...)
	return activation.Config{
		Network: cfg.Network, Live: true, Identities: cfg.Live.Identities, Seed: cfg.Seed,
		Replica: cfg.replica(contract.ActivationService), ExclusiveID: cfg.exclusiveID(), LeaseTTL: cfg.LeaseTTL,
		PoETs: cfg.Live.PoETs, Coinbase: cfg.Live.Coinbase, PostServices: cfg.Live.PostServices,
		WorkerTimeout: workerTimeout, Smeshing: smeshing, Workers: cfg.Live.Verifiers, MinWorkers: cfg.Live.MinVerifiers,
		SkipPosts: cfg.Live.SkipPosts,
	}
}
