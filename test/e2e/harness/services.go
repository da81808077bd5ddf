package harness

import (
	"context"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/poet"
)

// Service is one of Smeshery's services.
type Service interface {
	Run(context.Context) error
	Ready() error
}

// RunService runs a service in the test's process until the test ends. It returns when the service is ready.
func RunService(t testing.TB, s Service) {
	t.Helper()
	runService(t, s, 30*time.Second)
}

func runService(t testing.TB, s Service, readyWithin time.Duration) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	var once sync.Once
	stop = func() {
		cancel()
		once.Do(func() { require.NoError(t, <-ended) })
	}
	t.Cleanup(stop)
	require.Eventually(t, func() bool { return s.Ready() == nil }, readyWithin, time.Millisecond)
	return stop
}

// PoET is a PoET of another operator.
type PoET struct {
	t    *testing.T
	cfg  poet.Config
	db   string
	stop func()
}

// NewPoET returns a PoET with its own database, which is not started yet.
func NewPoET(t *testing.T, params network.Params) *PoET {
	t.Helper()
	return &PoET{t: t, db: storetest.URL(t, poet.Schema()), cfg: poet.Config{
		Network: params, PoET: settings.PoET{Listen: porttest.Reserve(t), PowDifficulty: 10},
		Dir: t.TempDir(), Nice: 19, ConnLimits: config.Defaults().Smeshery.Limits,
		Process: lease.Process{ExclusiveID: "test"},
	}}
}

// URL returns the address at which nodes register.
func (p *PoET) URL() string { return "http://" + p.cfg.Listen }

// Start runs the PoET in the test's process, and returns when it is ready.
func (p *PoET) Start() {
	p.t.Helper()
	service, err := poet.New(p.cfg, poet.Deps{
		DB: storetest.Open(p.t, p.db, "poet"), Log: slog.New(slog.DiscardHandler), Registry: prometheus.NewRegistry(),
	})
	require.NoError(p.t, err)
	p.stop = runService(p.t, service, 20*time.Second)
}

// Stop stops a PoET that was started.
func (p *PoET) Stop() { p.stop() }
