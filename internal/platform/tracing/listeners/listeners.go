package listeners

import (
	"context"
	"net"
	"net/http"
	"net/netip"
	"strconv"

	"github.com/felixge/httpsnoop"
	"go.opentelemetry.io/contrib/instrumentation/google.golang.org/grpc/otelgrpc"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/stats"

	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/tracing"
)

// GRPC returns the option that traces the calls of a server.
func GRPC() grpc.ServerOption {
	provider := tracing.Provider()
	if provider == nil {
		return grpc.EmptyServerOption{}
	}
	return grpc.StatsHandler(otelgrpc.NewServerHandler(
		otelgrpc.WithTracerProvider(provider),
		otelgrpc.WithPropagators(propagation.TraceContext{}),
		otelgrpc.WithPublicEndpointFn(func(ctx context.Context, _ *stats.RPCTagInfo) bool {
			client, ok := peer.FromContext(ctx)
			return !ok || isOnInternet(client.Addr)
		}),
	))
}

// Mux traces all routes of a mux.
func Mux(mux *http.ServeMux) http.Handler {
	if tracing.Provider() == nil {
		return mux
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, route := mux.Handler(r)
		if route == "" || r.Method == http.MethodConnect { // for CONNECT, the mux may return the client's path
			route = "unknown route"
		}
		ServeHTTP(w, r, route, mux.ServeHTTP)
	})
}

// ServeHTTP calls a handler within a span that is named after its route. Unlike otelhttp, it records neither the URL
// nor headers: they may have secrets, and a client could fill the queue of spans with megabytes of them.
func ServeHTTP(w http.ResponseWriter, r *http.Request, route string, handler http.HandlerFunc) {
	if tracing.Provider() == nil {
		handler(w, r)
		return
	}
	ctx := r.Context()
	if !isOnInternet(connlimit.Client(r)) {
		ctx = tracing.WithTraceparent(ctx, r.Header.Get(tracing.Header))
	}
	span := tracing.Start(ctx, trace.SpanKindServer, route)
	status := http.StatusInternalServerError // unless the handler returns
	defer func() { span.End(errorCode(status)) }()
	status = httpsnoop.CaptureMetrics(handler, w, r.WithContext(span.Attach(ctx))).Code
}

func errorCode(status int) string {
	if status < http.StatusInternalServerError {
		return ""
	}
	return strconv.Itoa(status)
}

func isOnInternet(client net.Addr) bool {
	address, err := netip.ParseAddrPort(client.String())
	if err != nil {
		return client.Network() != "unix"
	}
	return !address.Addr().IsLoopback() && !address.Addr().IsPrivate()
}
