package bootstrap

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/domain/syncview"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/services/bootstrap/internal/db"
)

// Config configures the service.
type Config struct {
	Network network.Params
	settings.BootstrapServer
	// URL is the one that nodes poll. If it names a key, BootstrapKeyFile must have that key.
	URL        string
	ConnLimits connlimit.Limits
}

// Deps are the dependencies of the service. All are required.
type Deps struct {
	// DB is a pool of the schema "bootstrap".
	DB       *store.DB
	Bus      *bus.Conn
	Log      *slog.Logger
	Registry prometheus.Registerer
	Now      func() time.Time
}

// Service is a replica of the bootstrap server.
type Service struct {
	cfg       Config
	deps      Deps
	lifecycle telemetry.Lifecycle
	metrics   *metrics
	gossip    *syncview.View
	keys      func() signingKeys
	// The limits of an address are separate, so that its downloads never delay its beacon.
	requests, downloads *connlimit.Rates
	// documents are the published ones by their names. Each node polls all the time, and that must cost no query.
	documents atomic.Pointer[map[string]db.Document]
	// computed has the results of the beacon protocol at this node, by the parity of their epoch
	// (docs/design/consensus.md).
	computed [2]atomic.Pointer[db.Document]
	// trusted is nil until the first poll.
	trusted atomic.Pointer[bootstrap.TrustedLayer]
	// readingHistory lets all clients together use one connection to Postgres.
	readingHistory sync.Mutex
	addr           atomic.Pointer[net.TCPAddr]
}

// Schema returns the service's schema in Postgres.
func Schema() store.Schema { return db.Schema() }

// New returns a service.
func New(cfg Config, deps Deps) (*Service, error) {
	if cfg.BootstrapListener == "" {
		return nil, errors.New("bootstrap: --bootstrap-listener is missing")
	}
	if cfg.CheckpointFile != "" {
		if _, err := os.Stat(cfg.CheckpointFile); err != nil {
			return nil, fmt.Errorf("bootstrap: --checkpoint-file: %w", err)
		}
	}
	keys, err := diskwatch.LastValid(cfg.loadKeys)
	if err != nil {
		return nil, fmt.Errorf("bootstrap: --bootstrap-key-file must contain the key given in bootstrap-url: %w", err)
	}
	rate := int(cfg.BootstrapBandwidth)
	return &Service{
		cfg: cfg, deps: deps, metrics: newMetrics(deps.Registry), gossip: syncview.New(deps.Now), keys: keys,
		requests: connlimit.NewRates(rate, rate), downloads: connlimit.NewRates(rate, rate),
	}, nil
}

// Ready returns nil while the service serves documents.
func (s *Service) Ready() error {
	if err := s.lifecycle.Ready(); err != nil {
		return fmt.Errorf("bootstrap: %w", err)
	}
	return nil
}

// Addr is the HTTP address; nil before the service listens.
func (s *Service) Addr() *net.TCPAddr { return s.addr.Load() }

// Run publishes and serves documents until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	defer s.lifecycle.Advance(telemetry.Stopped)
	if err := store.Check(ctx, s.deps.DB, Schema()); err != nil {
		return fmt.Errorf("bootstrap: %w", err)
	}
	if err := s.refresh(ctx); err != nil {
		return fmt.Errorf("bootstrap: %w", err)
	}
	l, err := connlimit.Listen(ctx, s.cfg.BootstrapListener, "http", s.cfg.ConnLimits, s.metrics.connections)
	if err != nil {
		return fmt.Errorf("bootstrap: listen: %w", err)
	}
	s.addr.Store(l.Addr().(*net.TCPAddr))
	// A download may take any time. When connections are scarce, the listener closes those without progress.
	server := l.HTTP(&http.Server{
		Handler: http.HandlerFunc(s.serve), IdleTimeout: 2 * time.Minute,
		ReadHeaderTimeout: 5 * time.Second, MaxHeaderBytes: 16 << 10,
	})
	group, ctx := actor.NewGroup(ctx)
	group.Go(func() error { return actor.ServeHTTP(ctx, server, l, time.Second) })
	group.Spawn(func() { s.runPublisher(ctx) })
	s.deps.Log.Info("serving bootstrap documents", "address", l.Addr())
	s.lifecycle.Advance(telemetry.Serving)
	<-ctx.Done()
	s.lifecycle.Advance(telemetry.Draining)
	return group.Wait()
}
