package node

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	readactivation "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
	"github.com/smeshery/smeshery/services/bootstrap"
	"github.com/smeshery/smeshery/services/consensus"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/p2p"
	"github.com/smeshery/smeshery/services/poet"
	postworker "github.com/smeshery/smeshery/services/post-worker"
	"github.com/smeshery/smeshery/services/state"
)

// liveConnections is the size of a live service's pool of Postgres connections. It is small,
// since all services of a machine share one server.
const liveConnections = 8

// live are the services of a node that participates in its network.
func live() []module {
	var connected atomic.Pointer[p2p.Host]
	return []module{
		{name: contract.GossipService, schema: gossip.Schema(), build: func(cfg Config, w wiring) (service, error) {
			deps := gossip.Deps{DB: w.db, Bus: w.bus, Log: w.log, Registry: w.registry, Now: cfg.Now}
			if peers := cfg.host(); peers != nil {
				host, err := p2p.Listen(*peers, p2p.Deps{Log: w.log, Registry: w.registry, Now: cfg.Now})
				if err != nil {
					return nil, err
				}
				deps.Network = host
				connected.Store(host)
			}
			return gossip.New(cfg.gossip(), deps)
		}},
		{name: contract.PoetService, schema: poet.Schema(), optional: true, stage: 3,
			build: func(cfg Config, w wiring) (service, error) {
				return poet.New(cfg.poet(), poet.Deps{
					DB: w.db, Log: w.log, Registry: w.registry, Now: cfg.Now, Paused: cfg.poetPaused(&connected),
					WithATX: func(ctx context.Context, keys []wire.NodeID) ([]wire.NodeID, error) {
						return readactivation.WithATX(ctx, w.db, keys)
					},
				})
			}},
		{name: contract.ActivationService, schema: activation.Schema(), stage: 2,
			build: func(cfg Config, w wiring) (service, error) {
				return activation.New(cfg.activation(), activation.Deps{
					DB: w.db, Bus: w.bus, Log: w.log, Registry: w.registry, Now: cfg.Now,
					Pow: w.pow, Proving: w.proofs.Proving, Queue: w.localQueue, IsCutOff: w.isCutOff,
				})
			}},
		{name: contract.PostWorkerService, noDatabase: true, optional: true,
			build: func(cfg Config, w wiring) (service, error) {
				return postworker.New(cfg.worker(), postworker.Deps{
					Queue: w.queue, Log: w.log, Registry: w.registry, Pow: w.pow, Scheduler: w.proofs,
				})
			}},
		{name: contract.StateService, schema: state.Schema(), stage: 2,
			build: func(cfg Config, w wiring) (service, error) {
				own := cfg.state()
				own.Rules = cfg.Settings.Rules()
				return state.New(own, state.Deps{
					DB: w.db, Bus: w.bus, Log: w.log, Registry: w.registry, Now: cfg.Now,
				})
			}},
		{name: contract.ConsensusService, schema: consensus.Schema(), stage: 1,
			build: func(cfg Config, w wiring) (service, error) {
				return consensus.New(cfg.consensus(), consensus.Deps{
					DB: w.db, Bus: w.bus, Log: w.log, Registry: w.registry, Now: cfg.Now,
				})
			}},
		{name: contract.APIService, build: func(cfg Config, w wiring) (service, error) {
			return apigateway.New(cfg.api(), apigateway.Deps{
				DB: w.db, Bus: w.bus, Log: w.log, Registry: w.registry, Now: cfg.Now, Levels: w.levels, Stop: cfg.Stop,
				Starting: w.starting, DatabaseStartErr: w.databaseStartErr, Diagnostics: w.diagnostics,
			})
		}},
		{name: contract.BootstrapService, schema: bootstrap.Schema(), optional: true, stage: 3,
			build: func(cfg Config, w wiring) (service, error) {
				return bootstrap.New(cfg.bootstrap(), bootstrap.Deps{
					DB: w.db, Bus: w.bus, Log: w.log, Registry: w.registry, Now: cfg.Now,
				})
			}},
	}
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
		if n.cutOff.Load() {
			return errCutOff
		}
		if err := r.db.Writable(); err != nil {
			return err
		}
	}
	if s, ok := r.service.(interface{ Degraded() error }); ok {
		return s.Degraded()
	}
	return nil
}

// WatchStatus calls show with each status of the node, until ctx ends or show fails. It requires the gateway in this
// process, and waits while that restarts. While isLive is true, the status is read every second.
func (n *Node) WatchStatus(ctx context.Context, isLive func() bool, show func(*pb.Status) error) error {
	var status *pb.Status
	for ctx.Err() == nil {
		gateway := n.api()
		if gateway == nil {
			_ = actor.Sleep(ctx, time.Second) // the loop checks ctx
			continue
		}
		status = gateway.NextStatus(ctx, status, isLive())
		if err := show(status); err != nil {
			return err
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

// poetPaused returns when the PoET must not trust the clock; nil if this process has no peers to compare it with. The
// PoET does not ask gossip over the bus, because a whole network must not lose a round to a fault of that.
func (c *Config) poetPaused(host *atomic.Pointer[p2p.Host]) func() bool {
	runsGossip := len(c.Targets) == 0 || slices.Contains(c.Targets, contract.GossipService)
	if c.host() == nil || !runsGossip {
		return nil
	}
	return func() bool {
		h := host.Load()
		if h == nil {
			return true
		}
		clock := h.Clock()
		return clock.Doubted && !clock.Alone
	}
}
