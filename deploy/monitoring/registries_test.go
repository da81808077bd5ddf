package monitoring_test

import (
	"context"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/problems"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/activation"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
	"github.com/smeshery/smeshery/services/consensus"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/p2p"
	"github.com/smeshery/smeshery/services/poet"
	postworker "github.com/smeshery/smeshery/services/post-worker"
	"github.com/smeshery/smeshery/services/state"
)

type service interface {
	Run(ctx context.Context) error
	Ready() error
}

// parts has the dependencies of services.
type parts struct {
	t        *testing.T
	url      string
	server   *bus.Server
	registry *described
}

func (p parts) db(service, schema string) *store.DB {
	db, err := store.Open(p.t.Context(), store.Config{
		URL: storetest.Services(p.t, p.url), Schema: schema, ReadOnly: schema == "",
		Registry: p.registry, Service: service,
	})
	require.NoError(p.t, err)
	p.t.Cleanup(db.Close)
	return db
}

func (p parts) bus(service string) *bus.Conn {
	c, err := bus.Connect(bus.Config{Service: service, Server: p.server}, bus.Deps{Registry: p.registry})
	require.NoError(p.t, err)
	p.t.Cleanup(c.Close)
	return c
}

// everyMetric runs all services until they are ready, and returns their metrics with their labels.
var everyMetric = func() func(t *testing.T) map[string][]string {
	var once sync.Once
	var names map[string][]string
	return func(t *testing.T) map[string][]string {
		once.Do(func() { names = measureAll(t) })
		require.NotEmpty(t, names)
		return names
	}
}()

func measureAll(t *testing.T) map[string][]string {
	names := make(map[string][]string)
	p := parts{t: t, url: storetest.URL(t, activation.Schema(), consensus.Schema(), poet.Schema(), state.Schema())}
	var err error
	p.server, err = bus.StartServer(bus.ServerConfig{StoreDir: t.TempDir()})
	require.NoError(t, err)
	t.Cleanup(p.server.Stop)
	p.registry = &described{prometheus.NewRegistry(), names}
	net := network.Standalone()
	net.Genesis.Time = time.Now().Add(time.Hour).Truncate(time.Second)
	all := p.services(net)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var group errgroup.Group
	for _, s := range all {
		group.Go(func() error { return s.Run(ctx) })
	}
	for _, s := range all {
		require.Eventually(t, func() bool { return s.Ready() == nil }, 30*time.Second, time.Millisecond, "%T", s)
	}
	stop()
	require.NoError(t, group.Wait())

	process := &described{prometheus.NewRegistry(), names}
	process.MustRegister(telemetry.NewDisks(map[string]string{"data": t.TempDir()}))
	process.MustRegister(problems.NewTracker(problems.ProcessMetric))
	families, err := telemetry.NewProcessRegistry("test", "commit").Gather()
	require.NoError(t, err)
	for _, f := range families {
		names[f.GetName()] = []string{}
	}
	return names
}

func (p parts) services(net network.Params) []service {
	t := p.t
	log := slog.New(slog.DiscardHandler)
	var all []service
	add := func(s service, err error) {
		require.NoError(t, err)
		all = append(all, s)
	}
	peers := p2p.DefaultConfig(net)
	peers.Dir, peers.Listen, peers.DisableNATPort = t.TempDir(), []string{"/ip4/127.0.0.1/tcp/0"}, true
	host, err := p2p.Listen(peers, p2p.Deps{Log: log, Registry: p.registry})
	require.NoError(t, err)
	g, err := gossip.New(gossip.Config{}, gossip.Deps{
		DB: p.db(contract.GossipService, ""), Bus: p.bus(contract.GossipService), Log: log,
		Registry: p.registry, Network: host,
	})
	add(g, err)
	poets, err := poet.New(poet.Config{Network: net, Listen: "127.0.0.1:0", Dir: t.TempDir()},
		poet.Deps{DB: p.db(contract.PoetService, "poet"), Log: log, Registry: p.registry})
	add(poets, err)
	a, err := activation.New(activation.Config{
		Network: net, Seed: []byte("seed"), PostServices: activation.PostServices{Plain: "127.0.0.1:0"},
	}, activation.Deps{
		DB: p.db(contract.ActivationService, "activation"), Bus: p.bus(contract.ActivationService), Log: log,
		Registry: p.registry, Now: time.Now,
	})
	add(a, err)
	w, err := postworker.New(postworker.Config{Network: net, Disks: []postworker.Disk{{Path: t.TempDir()}}},
		postworker.Deps{Bus: p.bus(contract.PostWorkerService), Log: log, Registry: p.registry})
	add(w, err)
	st, err := state.New(state.Config{Network: net}, state.Deps{
		DB: p.db(contract.StateService, "state"), Bus: p.bus(contract.StateService), Log: log,
		Registry: p.registry, Now: time.Now,
	})
	add(st, err)
	c, err := consensus.New(consensus.Config{Network: net, Live: true, Standalone: true}, consensus.Deps{
		DB: p.db(contract.ConsensusService, "consensus"), Bus: p.bus(contract.ConsensusService), Log: log,
		Registry: p.registry, Now: time.Now,
	})
	add(c, err)
	api := apigateway.DefaultConfig()
	api.Network = net
	api.PublicListener, api.PrivateListener, api.JSONListener = "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0"
	api.Token = "secret"
	gateway, err := apigateway.New(api, apigateway.Deps{
		DB: p.db(contract.APIService, ""), Bus: p.bus(contract.APIService), Log: log,
		Registry: p.registry, Now: time.Now,
	})
	add(gateway, err)
	return all
}
