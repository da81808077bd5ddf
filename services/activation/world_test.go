package activation

import (
	"cmp"
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/powtest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// world is a running service with a real database and bus, and connections of other services.
type world struct {
	*Service
	clock                         *clocktest.Manual
	db                            *store.DB
	url                           string
	gossip, consensus, supervisor *bus.Conn
	server                        *bus.Server
	registry                      *prometheus.Registry
	stop                          func()
}

type setup struct {
	config  Config
	deps    Deps
	prepare func(*Service)
	url     string
	// clock is the clock of an earlier start.
	clock *clocktest.Manual
	// startTimeout replaces usualStart.
	startTimeout time.Duration
}

const usualStart = 20 * time.Second

// database is shared by replicas. Their leases and heartbeats expire only when the test moves its clock, which is not
// the clock of the protocol.
type database struct {
	url   string
	clock *clocktest.Manual
}

// renewal is the interval of renewals, heartbeats and rebalancing.
const renewal = lease.DefaultTTL / 5

func newDatabase(t testing.TB) database {
	url := storetest.URL(t, Schema())
	return database{url, storetest.Clock(t, url)}
}

func (s *setup) use(d database) { s.url, s.config.LeaseClock = d.url, d.clock }

func start(t testing.TB, params network.Params, change func(*setup)) *world {
	t.Helper()
	w := &world{clock: clocktest.At(params.Genesis.Time), registry: prometheus.NewRegistry()}
	set := setup{config: Config{Network: params, Seed: []byte("seed")}, prepare: func(*Service) {}}
	set.deps.Pow = powtest.Shared
	if change != nil {
		change(&set)
	}
	if set.clock != nil {
		w.clock = set.clock
	}
	if w.url = set.url; w.url == "" {
		w.url = storetest.URL(t, Schema())
	}
	w.db = storetest.Open(t, w.url, "activation")
	var err error
	w.server, err = bus.StartServer(bus.ServerConfig{})
	require.NoError(t, err)
	t.Cleanup(w.server.Stop)
	own := connect(t, w.server, contract.ActivationService)
	w.gossip, w.consensus = connect(t, w.server, contract.GossipService),
		connect(t, w.server, contract.ConsensusService)
	w.supervisor = connect(t, w.server, contract.SupervisorAccount)
	set.deps.DB, set.deps.Bus, set.deps.Log = w.db, own, cmp.Or(set.deps.Log, slog.New(slog.DiscardHandler))
	set.deps.Registry, set.deps.Now, set.deps.Timer = w.registry, w.clock.Now, w.clock.Timer
	w.Service, err = New(set.config, set.deps)
	require.NoError(t, err)
	set.prepare(w.Service)
	w.runWithin(t, cmp.Or(set.startTimeout, usualStart))
	return w
}

func (w *world) run(t testing.TB) { w.runWithin(t, usualStart) }

func (w *world) runWithin(t testing.TB, startTimeout time.Duration) {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- w.Run(ctx) }()
	stopped := false
	w.stop = func() {
		if !stopped {
			stopped = true
			cancel()
			require.NoError(t, <-ended)
		}
	}
	t.Cleanup(func() { w.stop() })
	require.Eventually(t, func() bool { return w.Ready() == nil }, startTimeout, time.Millisecond)
}

func connect(t testing.TB, server *bus.Server, service string) *bus.Conn {
	conn, err := bus.Connect(bus.Config{Service: service, Server: server, Timeout: time.Minute}, bus.Deps{})
	require.NoError(t, err)
	t.Cleanup(conn.Close)
	return conn
}

// sync sends an object as gossip does after it fetched it.
func (w *world) sync(t testing.TB, kind wire.Hint, hash wire.Hash32, body []byte) validation.Result {
	j, err := bus.Request(t.Context(), w.gossip, contract.SyncIn(kind), contract.FetchedObject{
		Peer: "peer", Hash: hash, Body: body,
	})
	require.NoError(t, err)
	return j
}

// reachLayer advances the clock to a layer, unless that has begun.
func (w *world) reachLayer(layer wire.LayerID) {
	if start := w.cfg.Network.Clock().Start(layer); start.After(w.clock.Now()) {
		w.clock.Set(start)
	}
}
