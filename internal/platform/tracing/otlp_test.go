package tracing_test

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"
	otlppb "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	"google.golang.org/grpc"

	"github.com/smeshery/smeshery/internal/platform/tracing"
	"github.com/smeshery/smeshery/internal/platform/tracing/otlp"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

const endpoint = "OTEL_EXPORTER_OTLP_ENDPOINT"

// collector receives spans over gRPC and over HTTP.
type collector struct {
	otlppb.UnimplementedTraceServiceServer
	received chan string
}

func (c collector) Export(
	_ context.Context, request *otlppb.ExportTraceServiceRequest,
) (*otlppb.ExportTraceServiceResponse, error) {
	c.received <- request.String()
	return &otlppb.ExportTraceServiceResponse{}, nil
}

func (c collector) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	c.received <- string(body)
}

func export(t *testing.T) (stop func()) {
	return otlp.Start(t.Context(), "smeshery", slog.New(slog.DiscardHandler))
}

func TestOTLP_ExportsWithEitherProtocol(t *testing.T) {
	c := collector{received: make(chan string, 1)}
	web := httptest.NewServer(c)
	defer web.Close()
	server := grpc.NewServer()
	otlppb.RegisterTraceServiceServer(server, c)
	for protocol, url := range map[string]string{"": web.URL, "grpc": "http://" + serveGRPC(t, server)} {
		t.Setenv(endpoint, url)
		t.Setenv("OTEL_EXPORTER_OTLP_PROTOCOL", protocol)
		t.Setenv("OTEL_SERVICE_NAME", "my-farm")
		stop := export(t)
		start(t.Context(), "my-request").End("")
		stop()
		require.Len(t, c.received, 1, protocol)
		require.Regexp(t, "(?s)my-farm.*my-request", <-c.received)
	}
}

func TestOTLP_IsOffUnlessRequested(t *testing.T) {
	for name, value := range map[string]string{
		endpoint:                      "",
		"OTEL_SDK_DISABLED":           "TRUE",
		"OTEL_TRACES_EXPORTER":        "none",
		"OTEL_EXPORTER_OTLP_PROTOCOL": "unknown",
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(endpoint, "http://127.0.0.1:1")
			t.Setenv(name, value)
			defer export(t)()
			require.Nil(t, tracing.Provider())
		})
	}
}

func TestOTLP_HungCollectorBlocksNeitherRequestsNorTheStop(t *testing.T) {
	needs.Time(t)
	released := make(chan struct{})
	web := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-released }))
	defer web.Close()
	defer close(released)
	t.Setenv(endpoint, web.URL)
	const hour = "3600000"
	t.Setenv("OTEL_EXPORTER_OTLP_TIMEOUT", hour)
	t.Setenv("OTEL_BSP_EXPORT_TIMEOUT", hour)
	stop := export(t)
	for range 10_000 {
		start(t.Context(), "request").End("")
	}
	stop()
	require.Nil(t, tracing.Provider())
}
