package tracing_test

import (
	"encoding/pem"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/tracing/otlp"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
)

func TestExporter_ReadsAReplacedCertificate(t *testing.T) {
	var received atomic.Bool
	server := httptest.NewTLSServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { received.Store(true) }))
	defer server.Close()
	trusted, _ := certtest.New(t).Issue(t)
	t.Setenv("OTEL_EXPORTER_OTLP_ENDPOINT", server.URL)
	t.Setenv("OTEL_EXPORTER_OTLP_CERTIFICATE", trusted)
	t.Setenv("OTEL_BSP_SCHEDULE_DELAY", "10")
	stop := otlp.Start(t.Context(), "test", slog.New(slog.DiscardHandler))
	defer stop()

	current := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	require.NoError(t, os.WriteFile(trusted, current, 0o600))
	require.Eventually(t, func() bool {
		start(t.Context(), "request").End("")
		return received.Load()
	}, time.Minute, 10*time.Millisecond)
}
