package node

import (
	"context"
	"fmt"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

// interruptedService is stopped during its start, and reports only that.
type interruptedService struct{ interrupt func() }

func (s interruptedService) Run(ctx context.Context) error {
	s.interrupt()
	<-ctx.Done()
	return fmt.Errorf("read the state: %w", ctx.Err())
}

func (interruptedService) Ready() error { return errExited }

// Another error of a service that has never been ready would end the process.
func TestRun_ReturnsWhyAServiceWasStopped(t *testing.T) {
	t.Parallel()
	server, err := bus.StartServer(bus.ServerConfig{})
	require.NoError(t, err)
	defer server.Stop()
	n := &Node{
		log: slog.New(slog.DiscardHandler), url: storetest.Services(t, storetest.URL(t)), server: server,
		check: problems.NewSelfCheck(), watch: newDatabaseWatch(func() {}), running: make(map[string]running),
	}
	interrupted := interruptedService{interrupt: func() { close(n.watch.database().replaced) }}
	err = n.run(t.Context(), module{
		name: contract.APIService, build: func(Config, wiring) (service, error) { return interrupted, nil },
	})
	require.ErrorIs(t, err, store.ErrReplaced)
}
