package apigateway

import (
	"context"
	"log/slog"
	"net/http"
	"testing"

	"github.com/grpc-ecosystem/grpc-gateway/v2/runtime"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
	"github.com/smeshery/smeshery/services/api-gateway/internal/jsongw"
	"github.com/smeshery/smeshery/services/api-gateway/internal/live"
	"github.com/smeshery/smeshery/services/api-gateway/internal/serve"
	v1 "github.com/smeshery/smeshery/services/api-gateway/internal/v1"
)

// Hub returns the hub, to which tests emit events.
func (s *Service) Hub() *live.Hub { return s.hub }

// WithBackends replaces the other services by constants.
func (d Deps) WithBackends(s v1.Smeshing, n v1.Network, post network.PostParams) Deps {
	unaudited := func(ctx context.Context, _ string, do func(context.Context) error) error { return do(ctx) }
	d.backends = &backends{s, n, post, unaudited}
	return d
}

// ServiceOf returns a service for ServeOne.
func ServiceOf(
	name string, add func(grpc.ServiceRegistrar), json func(context.Context, *runtime.ServeMux) error,
) serve.Service {
	return serve.Service{Name: name, GRPC: add, JSON: json}
}

// ServeOne serves a service until the test ends.
func ServeOne(t *testing.T, service serve.Service) (address string, json http.Handler) {
	log, registry := slog.New(slog.DiscardHandler), prometheus.NewRegistry()
	metrics := serve.NewMetrics(registry)
	calls := budget.New(budget.Limits(config.Defaults().Smeshery.Budget), metrics.CountRejection)
	connections := connlimit.NewMetrics("test", nil)
	server, err := serve.Listen(t.Context(), serve.Options{
		Name: serve.Public, Address: "127.0.0.1:0", Limits: serve.Limits{Receive: 10 << 20, Send: 10 << 20},
		Log: log, Metrics: metrics,
		ConnLimits: config.Defaults().Smeshery.Limits, Connections: connections, Budget: calls,
	}, []serve.Service{service})
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- server.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		require.NoError(t, <-done)
	})
	requests := jsongw.NewMetrics(registry)
	json, err = jsongw.Handler(t.Context(), jsongw.Options{
		MaxBody: 1 << 20, MaxAnswer: 1 << 20, Budget: calls, Log: log, Metrics: requests, Panics: metrics.CountPanic,
	}, []serve.Service{service})
	require.NoError(t, err)
	return server.Addr().String(), json
}
