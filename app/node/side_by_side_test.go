package node

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

// gated is a service that is ready when a channel is closed, and reports its stop.
type gated struct {
	name    string
	ready   <-chan struct{}
	stopped chan<- string
}

func (s gated) Run(ctx context.Context) error {
	<-ctx.Done()
	s.stopped <- s.name
	return nil
}

func (s gated) Ready() error {
	select {
	case <-s.ready:
		return nil
	default:
		return errors.New("recovering")
	}
}

// stubs returns the modules of a live node with a real gateway, a post-worker that fails, and stubs.
func stubs(ready <-chan struct{}, stopped chan<- string, gateway chan<- *apigateway.Service) []module {
	modules := live()
	for i, m := range modules {
		modules[i].noDatabase = m.name != contract.APIService
		modules[i].build = func(cfg Config, w wiring) (service, error) {
			switch m.name {
			case contract.PostWorkerService:
				return nil, errors.New("injected")
			case contract.APIService:
				s, err := m.build(cfg, w)
				gateway <- s.(*apigateway.Service)
				return s, err
			}
			return gated{m.name, ready, stopped}, nil
		}
	}
	return modules
}

func TestStart_APIReportsSlowAndFailingServices(t *testing.T) {
	t.Parallel()
	url := storetest.URL(t, Schemas()...)
	settings, _, err := config.Resolve(config.Input{Preset: "fastnet", Optional: true, Args: []string{
		"--database", storetest.Services(t, url), "--data-dir", t.TempDir(), "--metrics-listener", "",
		"--grpc-public-listener", "127.0.0.1:0", "--grpc-private-listener", "127.0.0.1:0", "--console-listener", "",
	}})
	require.NoError(t, err)
	cfg, err := Configure(settings, nil)
	require.NoError(t, err)
	ready, stopped, built := make(chan struct{}), make(chan string, 8), make(chan *apigateway.Service, 1)
	started := make(chan *Node, 1)
	go func() {
		n, _ := start(t.Context(), cfg, stubs(ready, stopped, built))
		started <- n
	}()
	gateway := <-built
	starting := func() map[string]string {
		reasons := make(map[string]string)
		for _, p := range gateway.NextStatus(t.Context(), nil, true).Notices {
			if p.Alert == "ServiceStarting" {
				reasons[p.Summary] = p.Detail
			}
		}
		return reasons
	}
	require.Eventually(t, func() bool {
		now := starting()
		return gateway.Ready() == nil && now["The consensus service is starting"] == "recovering" &&
			now["The post-worker service is starting"] == "injected"
	}, time.Minute, 10*time.Millisecond)
	require.Empty(t, started)

	close(ready)
	n := <-started
	require.NotNil(t, n)
	require.Equal(t, map[string]string{"The post-worker service is starting": "injected"}, starting())
	n.Stop(t.Context())
	require.Equal(t, []string{contract.GossipService, contract.ConsensusService}, []string{<-stopped, <-stopped})
}
