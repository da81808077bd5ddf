package telemetry

import (
	"context"
	"net"
	"net/http"
	"net/http/pprof"

	"github.com/smeshery/smeshery/internal/platform/loopback"
)

// ServeProfiles serves /debug/pprof to everybody who reaches a listener, as Admin.Serve serves its pages.
func ServeProfiles(ctx context.Context, l net.Listener) error { return serve(ctx, l, profiles()) }

func profiles() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /debug/pprof/", pprof.Index)
	mux.HandleFunc("GET /debug/pprof/cmdline", pprof.Cmdline)
	mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("GET /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	return mux
}

// overLoopback refuses the requests that arrive at another address of the machine.
func overLoopback(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		local, ok := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
		if !ok || !loopback.Is(local.String()) {
			http.Error(w,
				"Profiles are served only over loopback. Use --pprof-listener to serve them on another address.",
				http.StatusForbidden)
			return
		}
		withoutNames(next).ServeHTTP(w, r)
	})
}
