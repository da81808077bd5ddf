package tracing_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.opentelemetry.io/otel/attribute"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"
	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/platform/tracing"
	"github.com/smeshery/smeshery/internal/platform/tracing/listeners"
)

const (
	clientTrace = "0af7651916cd43dd8448eb211c80319c"
	sampled     = "00-" + clientTrace + "-b7ad6b7169203331-01"
	notSampled  = "00-" + clientTrace + "-b7ad6b7169203331-00"
)

// record turns tracing on for the process, so no test of this package is parallel.
func record(tb testing.TB) *tracetest.SpanRecorder {
	spans := tracetest.NewSpanRecorder()
	tb.Cleanup(tracing.SetProvider(sdk.NewTracerProvider(sdk.WithSpanProcessor(spans))))
	return spans
}

func start(ctx context.Context, name string) tracing.Span {
	return tracing.Start(ctx, trace.SpanKindServer, name, attribute.String("name", name))
}

func TestStart_AllocatesNothingWhileOff(t *testing.T) {
	require.Zero(t, testing.AllocsPerRun(100, func() {
		span := start(t.Context(), "request")
		tracing.Traceparent(span.Attach(t.Context()))
		span.End("")
	}))
}

func TestInTrace_EndsForALongStream(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		spans := record(t)
		stream := start(t.Context(), "stream").Attach(t.Context())
		require.True(t, tracing.InTrace(stream))
		time.Sleep(time.Minute)
		require.False(t, tracing.InTrace(stream))
		start(stream, "request").End("")
		require.False(t, spans.Ended()[0].Parent().IsValid())
	})
}

func TestBatch_LinksToItsFirstSampledRequest(t *testing.T) {
	spans := record(t)
	var batch tracing.Batch
	batch.Add(start(tracing.WithTraceparent(t.Context(), notSampled), "dropped"))
	batch.Add(start(t.Context(), "first"))
	batch.Add(tracing.Span{})
	batch.Add(start(t.Context(), "second"))
	start(batch.Parent.Attach(t.Context()), "shared")

	started := spans.Started()
	require.Len(t, started, 3)
	require.Equal(t, started[0].SpanContext(), started[1].Links()[0].SpanContext)
	require.Equal(t, started[0].SpanContext(), started[2].Parent())
}

func TestMux_ContinuesOnlyTheTracesOfLocalClients(t *testing.T) {
	clients := map[string]bool{"[::1]:1": true, "10.0.0.1:1": true, "203.0.113.1:1": false}
	for client, isLocal := range clients {
		spans := record(t)
		mux := http.NewServeMux()
		mux.HandleFunc("GET /pages/{id}", func(w http.ResponseWriter, r *http.Request) {
			assert.True(t, tracing.InTrace(r.Context()))
			w.WriteHeader(http.StatusServiceUnavailable)
			assert.NoError(t, http.NewResponseController(w).Flush())
		})
		request := httptest.NewRequest(http.MethodGet, "/pages/7?token=secret", nil)
		request.RemoteAddr = client
		request.Header.Set(tracing.Header, sampled)
		listeners.Mux(mux).ServeHTTP(httptest.NewRecorder(), request)

		span := spans.Ended()[0]
		require.Equal(t, "GET /pages/{id}", span.Name())
		require.Equal(t, []attribute.KeyValue{attribute.String("error.type", "503")}, span.Attributes())
		require.Equal(t, isLocal, span.SpanContext().TraceID().String() == clientTrace, client)
	}
}

func TestWithUntrustedTraceparent_LeavesTheRestToTheSampler(t *testing.T) {
	record(t)
	once := rate.NewLimiter(rate.Every(time.Hour), 1)
	continued := func(header string) string {
		return tracing.Traceparent(tracing.WithUntrustedTraceparent(t.Context(), header, once.Allow))
	}
	require.Empty(t, continued(notSampled))
	require.Empty(t, continued("malformed"))
	require.Equal(t, sampled, continued(sampled))
	require.Empty(t, continued(sampled))
}

// What a client sends reaches the headers of NATS and the rows of the outbox.
func FuzzWithTraceparent(f *testing.F) {
	record(f)
	f.Add(sampled)
	f.Add(sampled + "\r\nNats-Msg-Id: 1")
	f.Fuzz(func(t *testing.T, header string) {
		passedOn := tracing.Traceparent(tracing.WithTraceparent(t.Context(), header))
		require.Regexp(t, `^([0-9a-f-]{55})?$`, passedOn)
	})
}
