package seedtest

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
	"github.com/smeshery/smeshery/services/state"
)

// World is a node with the seed's database: the real state service, and constant replies instead of consensus
// and gossip.
type World struct {
	Seed *Seed
	// URL is the connection string for the superuser.
	URL  string
	NATS *bus.Server
	// Synced is the value that gossip reports.
	Synced atomic.Bool
	// StopState stops the state service before the end of the test.
	StopState func()

	tb testing.TB
}

// Start starts a world for the time of the test.
func Start(t testing.TB) *World {
	t.Helper()
	seed := Read(t)
	return start(t, seed, seed.Database(t))
}

// StartOn is Start with an existing, empty database.
func StartOn(t testing.TB, url string) *World {
	t.Helper()
	require.NoError(t, store.Migrate(t.Context(), url, Schemas()...))
	seed := Read(t)
	seed.Fill(t, url)
	return start(t, seed, url)
}

func start(t testing.TB, seed *Seed, url string) *World {
	t.Helper()
	w := &World{Seed: seed, URL: url, tb: t}
	w.Synced.Store(w.Seed.Synced)
	var err error
	w.NATS, err = bus.StartServer(bus.ServerConfig{Name: "test"})
	require.NoError(t, err)
	t.Cleanup(w.NATS.Stop)
	w.serve()
	w.runState()
	return w
}

// Connect returns a connection of a service, which is closed after the test.
func (w *World) Connect(service string) *bus.Conn {
	w.tb.Helper()
	c, err := bus.Connect(bus.Config{Service: service, Server: w.NATS, Timeout: time.Minute}, bus.Deps{})
	require.NoError(w.tb, err)
	w.tb.Cleanup(c.Close)
	return c
}

// serve replies for consensus and gossip.
func (w *World) serve() {
	q := bus.Queue{Length: 64}
	_, err := bus.Serve(context.Background(), w.Connect(contract.ConsensusService), contract.ConsensusStatus(), q,
		func(context.Context, contract.None) (contract.ConsensusReply, error) {
			return contract.ConsensusReply{Current: wire.LayerID(w.Seed.CurrentLayer)}, nil
		})
	require.NoError(w.tb, err)
	_, err = bus.Serve(context.Background(), w.Connect(contract.GossipService), contract.GossipStatus(), q,
		func(context.Context, contract.None) (contract.GossipReply, error) {
			return contract.GossipReply{
				Peers: uint32(w.Seed.PeerCount), Synced: w.Synced.Load(),
				Listed: true, Evidence: contract.EvidenceFound,
			}, nil
		})
	require.NoError(w.tb, err)
}

// runState runs the state service until the test ends.
func (w *World) runState() {
	s, err := state.New(state.Config{Network: w.Seed.Network()}, state.Deps{
		DB: storetest.Open(w.tb, w.URL, "state"), Bus: w.Connect(contract.StateService), Now: w.Seed.Now,
	})
	require.NoError(w.tb, err)
	w.StopState = Run(w.tb, s)
}

// RunActivation runs the activation service, without identities, until the test ends.
func (w *World) RunActivation() {
	s, err := activation.New(activation.Config{Network: w.Seed.Network(), Seed: []byte{1}}, activation.Deps{
		DB: storetest.Open(w.tb, w.URL, "activation"), Bus: w.Connect(contract.ActivationService),
		Log: slog.New(slog.DiscardHandler), Now: w.Seed.Now,
	})
	require.NoError(w.tb, err)
	Run(w.tb, s)
}

// Service is implemented by all services.
type Service interface {
	Run(ctx context.Context) error
	Ready() error
}

// Run runs a service until stop is called or the test ends, and returns when it is ready.
func Run(t testing.TB, s Service) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- s.Run(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		require.NoError(t, <-done)
	})
	t.Cleanup(stop)
	require.Eventually(t, func() bool { return s.Ready() == nil || len(done) > 0 }, 30*time.Second, 2*time.Millisecond)
	require.NoError(t, s.Ready())
	return stop
}
