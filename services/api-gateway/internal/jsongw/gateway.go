package jsongw

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/grpc-ecosystem/grpc-gateway/v2/runtime"
	"github.com/rs/cors"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/tracing/listeners"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
	"github.com/smeshery/smeshery/services/api-gateway/internal/serve"
)

// Limits of spec 09 §9, and others that it does not specify.
const (
	readTimeout  = 15 * time.Second
	writeTimeout = 15 * time.Second
	idleTimeout  = 2 * time.Minute
	maxHeader    = 2 << 20
	stopLimit    = time.Second
)

// Options configure a gateway.
type Options struct {
	Address string
	// Origins may call it from browsers; "*" is all.
	Origins []string
	// MaxBody is the largest request in bytes.
	MaxBody int64
	// MaxAnswer is the largest response in bytes, before it is encoded as JSON.
	MaxAnswer int
	// Budget limits the cost of calls; listeners may share it.
	Budget  *budget.Budget
	Log     *slog.Logger
	Metrics *Metrics
	// Panics is called after each handler that panicked.
	Panics func()
	// ConnLimits limits connections, Connections counts them.
	ConnLimits  connlimit.Limits
	Connections *connlimit.Metrics
}

// Gateway is an HTTP server on one address.
type Gateway struct {
	lis    net.Listener
	server *http.Server
	log    *slog.Logger
}

// Listen opens the address; Run serves requests.
func Listen(ctx context.Context, o Options, services []serve.Service) (*Gateway, error) {
	handler, err := Handler(ctx, o, services)
	if err != nil {
		return nil, err
	}
	lis, err := connlimit.Listen(ctx, o.Address, "json", o.ConnLimits, o.Connections)
	if err != nil {
		return nil, fmt.Errorf("json listener: %w", err)
	}
	return &Gateway{
		lis: lis, log: o.Log,
		server: lis.HTTP(&http.Server{
			Handler: handler, ReadTimeout: readTimeout, WriteTimeout: writeTimeout, IdleTimeout: idleTimeout,
			MaxHeaderBytes: maxHeader, ErrorLog: slog.NewLogLogger(o.Log.Handler(), slog.LevelDebug),
		}),
	}, nil
}

// removedPath is the path of a method that older clients call and that the API's
// definitions no longer have (spec 09 §10.3).
const removedPath = "/v1/globalstate/smesherdataquery"

// Handler returns the handler of all requests.
func Handler(ctx context.Context, o Options, services []serve.Service) (http.Handler, error) {
	mux := runtime.NewServeMux(runtime.WithMarshalerOption(runtime.MIMEWildcard, newMarshaler(o.MaxAnswer)),
		runtime.WithMiddlewares(nameRoute, traceRoute))
	for _, s := range services {
		if s.JSON == nil {
			continue
		}
		if err := s.JSON(ctx, mux); err != nil {
			return nil, fmt.Errorf("json of %s: %w", s.Name, err)
		}
	}
	err := mux.HandlePath(http.MethodPost, removedPath,
		func(w http.ResponseWriter, r *http.Request, _ map[string]string) {
			fail(mux, w, r, status.Error(codes.Unimplemented, "DEPRECATED"))
		})
	if err != nil {
		return nil, fmt.Errorf("json of %s: %w", removedPath, err)
	}
	handler := recovering(withBudget(mux, o), mux, o)
	handler = o.Metrics.instrument(handler)
	return cors.New(cors.Options{AllowedOrigins: o.Origins}).Handler(handler), nil
}

func traceRoute(next runtime.HandlerFunc) runtime.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request, params map[string]string) {
		route, _ := runtime.HTTPPattern(r.Context())
		listeners.ServeHTTP(w, r, route.String(), func(w http.ResponseWriter, r *http.Request) { next(w, r, params) })
	}
}

// recovering replies to a handler's panic as to any internal error.
func recovering(next http.Handler, mux *runtime.ServeMux, o Options) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer func() {
			p := recover()
			if p == nil {
				return
			}
			if err, ok := p.(error); ok && errors.Is(err, http.ErrAbortHandler) {
				panic(p)
			}
			o.Panics()
			fail(mux, w, r, serve.Panicked(r.Context(), o.Log, r.URL.Path, p))
		}()
		next.ServeHTTP(w, r)
	})
}

// Addr returns the address of the listener.
func (g *Gateway) Addr() net.Addr { return g.lis.Addr() }

// Run serves requests until ctx ends, and returns when all of them have ended.
func (g *Gateway) Run(ctx context.Context) error {
	g.log.Info("listening", "listener", "json", "address", g.lis.Addr().String())
	if err := actor.ServeHTTP(ctx, g.server, g.lis, stopLimit); err != nil {
		return fmt.Errorf("json listener: %w", err)
	}
	return nil
}

// Close closes a gateway that never ran.
func (g *Gateway) Close() { _ = g.lis.Close() }
