package gossip

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/internal/fetching"
	"github.com/smeshery/smeshery/services/gossip/internal/syncing"
)

// Config is the service's configuration.
type Config struct {
	// Network has the names and the times of topics. With hare4, full lists of its messages are served to peers.
	Network network.Params
	// VoteTTL is how long a vote is offered to a network that refuses it; 0 is 10 s.
	VoteTTL time.Duration
	// Standalone: this node is the whole network, and always synced.
	Standalone bool
	// Sync configures how data is completed from peers. If it is nil, or there is no DB, the node
	// has only what it receives and requests. One of several replicas syncs, all serve peers.
	Sync *SyncConfig
	// Fetch configures the requests for missing objects.
	Fetch settings.Fetch
	lease.Process
}

// SyncConfig has the parameters of syncing.
type SyncConfig = syncing.Config

// Deps has the dependencies of the service. Only Bus is required.
type Deps struct {
	// Bus is connected as the service "gossip".
	Bus      *bus.Conn
	Log      *slog.Logger
	Registry prometheus.Registerer
	// Network is NoPeers by default.
	Network Network
	// DB writes Schema, and may read all tables. Without it, requests of peers are not served.
	DB *store.DB
	// Now is the clock that Network compares; nil is time.Now.
	Now func() time.Time
}

// Service is one replica of the service.
type Service struct {
	cfg     Config
	deps    Deps
	metrics *metrics
	fetcher *fetching.Fetcher
	// election and progress are nil if the node does not sync.
	election *lease.Election
	progress *bus.Polled[contract.ConsensusReply]
	// syncer is nil unless this replica leads.
	syncer atomic.Pointer[syncing.Syncer]
	// replicas has the peer ids of the other replicas.
	replicas atomic.Pointer[[]string]
	// lacked is the last result of lackedSwitch.
	lacked atomic.Pointer[network.RuleSwitch]
	life   telemetry.Lifecycle
}

// New returns a service. It does no I/O.
func New(cfg Config, deps Deps) (*Service, error) {
	if deps.Bus == nil {
		return nil, errors.New("gossip: deps: Bus is required")
	}
	cfg.VoteTTL = cmp.Or(cfg.VoteTTL, 10*time.Second)
	if deps.Log == nil {
		deps.Log = slog.New(slog.DiscardHandler)
	}
	if deps.Now == nil {
		deps.Now = time.Now
	}
	if deps.Network == nil {
		deps.Network = NoPeers{}
	}
	s := &Service{cfg: cfg, deps: deps}
	var err error
	s.metrics = newMetrics(&s.cfg, deps.Registry, deps.Network)
	s.fetcher = fetching.New(cfg.Fetch, fetching.Deps{
		Bus: deps.Bus, Log: deps.Log, Network: deps.Network, Finished: s.metrics.fetchFinished,
	})
	syncs := cfg.Sync != nil && deps.DB != nil && !cfg.Standalone
	if syncs {
		if s.election, err = s.newElection(); err != nil {
			return nil, fmt.Errorf("gossip: %w", err)
		}
	}
	return s, nil
}

// Ready returns nil while the service is serving.
func (s *Service) Ready() error {
	if err := s.life.Ready(); err != nil {
		return fmt.Errorf("gossip: %w", err)
	}
	if s.election != nil {
		if err := s.election.Ready(); err != nil {
			return fmt.Errorf("gossip: %w", err)
		}
	}
	return s.deps.Bus.Ready()
}

// requestQueue is the queue for requests of other services, except Fetch.
var requestQueue = bus.Queue{Length: 256}

// fullListQueue has a worker for each of hare's, so that a request to a slow peer delays no other.
var fullListQueue = bus.Queue{Length: 256, Workers: 64}

// Run serves until ctx ends. It returns after all its goroutines.
func (s *Service) Run(ctx context.Context) error {
	var sync task
	if s.election != nil {
		sync = func(ctx context.Context) error { return s.election.Run(ctx, s.lead) }
	}
	return s.run(ctx, sync)
}

// task runs until ctx ends.
type task func(ctx context.Context) error

// run serves other services and peers until ctx ends. It also runs sync, unless that is nil.
func (s *Service) run(ctx context.Context, sync task) error {
	defer s.life.Advance(telemetry.Stopped)
	group, ctx := actor.NewGroup(ctx)
	defer group.Stop()
	for _, kind := range contract.Hints() {
		q := bus.Queue{Length: 256, Workers: 64}
		if _, err := bus.Serve(ctx, s.deps.Bus, contract.Fetch(kind), q, s.fetchHandler(kind)); err != nil {
			return fmt.Errorf("gossip: %w", err)
		}
	}
	if _, err := bus.Serve(ctx, s.deps.Bus, contract.Host(), requestQueue, s.host); err != nil {
		return fmt.Errorf("gossip: %w", err)
	}
	if _, err := bus.Serve(ctx, s.deps.Bus, contract.RequestFullList(), fullListQueue, s.requestFullList); err != nil {
		return fmt.Errorf("gossip: %w", err)
	}
	group.Go(func() error { return s.fetcher.Run(ctx) })
	if s.election != nil {
		s.progress = bus.Poll(ctx, s.deps.Bus, contract.ConsensusStatus(), s.cfg.Sync.Interval)
		group.Spawn(func() { s.withdrawWhileAlone(ctx) })
	}
	if sync != nil {
		group.Go(func() error { return sync(ctx) })
	} else if err := s.serveStatus(ctx, s.followConsensus(ctx)); err != nil {
		return fmt.Errorf("gossip: %w", err)
	}
	group.Go(func() error { return s.runNetwork(ctx) })
	for _, topic := range contract.GossipTopics() {
		if err := s.relay(ctx, topic); err != nil {
			return fmt.Errorf("gossip: %w", err)
		}
	}
	s.life.Advance(telemetry.Serving)
	err := group.Wait()
	s.life.Advance(telemetry.Draining)
	drain, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	s.deps.Bus.Drain(drain)
	return err
}

// fetchHandler fetches objects of one kind. A repeat has them stored again, which is harmless.
func (s *Service) fetchHandler(kind wire.Hint) bus.Handler[contract.FetchRequest, contract.FetchReply] {
	return func(ctx context.Context, r contract.FetchRequest) (contract.FetchReply, error) {
		return s.fetcher.Fetch(ctx, kind, r), nil
	}
}

// host is read-only.
func (s *Service) host(context.Context, contract.None) (contract.HostReply, error) {
	return s.deps.Network.Describe(), nil
}

// followConsensus returns the status of a node without a syncer: it is synced if consensus has processed
// all layers except the last one, or the node is standalone; but not if it has processed layers of the future.
func (s *Service) followConsensus(ctx context.Context) func() contract.GossipReply {
	polled := bus.Poll(ctx, s.deps.Bus, contract.ConsensusStatus(), time.Second)
	position := func() syncing.Position {
		progress, ok := polled.Latest()
		p := syncing.Position{Complete: progress.Processed, Processed: progress.Processed}
		future := progress.Processed > max(progress.Current, s.cfg.Network.EffectiveGenesis())
		keepsUp := ok && progress.Processed+2 > progress.Current
		complete := s.cfg.Standalone || keepsUp
		if complete && !future {
			p.Sync = catchup.Synced
			p.ATXSynced = true
		}
		return p
	}
	s.metrics.spacemesh.position.Store(&position)
	return func() contract.GossipReply {
		// Without a syncer, there is no peer that could have further ATXs.
		synced := position().Sync == catchup.Synced
		return contract.GossipReply{Synced: synced, Listed: true, Evidence: contract.EvidenceFound}
	}
}
