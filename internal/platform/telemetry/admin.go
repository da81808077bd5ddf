package telemetry

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/loopback"
)

// NewRegistry returns a registry for one instance of a service.
func NewRegistry() *prometheus.Registry { return prometheus.NewPedanticRegistry() }

// NewProcessRegistry returns a registry with the metrics of the process and the Go runtime.
func NewProcessRegistry(version, commit string) *prometheus.Registry {
	r := prometheus.NewRegistry()
	info := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "smeshery_build_info", Help: "Always 1; the labels give the release and the commit.",
		ConstLabels: prometheus.Labels{"version": version, "commit": commit},
	})
	info.Set(1)
	r.MustRegister(info, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return r
}

// NewUnable returns the gauge of the services of a process that cannot work.
func NewUnable() *prometheus.GaugeVec {
	return prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "smeshery_process_unable",
		Help: "1 while a service is unable to work, by cause: nats, postgres, disk or hung.",
	}, []string{"component", "cause"})
}

// Admin configures an admin server.
type Admin struct {
	// Metrics is a registry, or prometheus.Gatherers for several.
	Metrics prometheus.Gatherer
	// Ready has the readiness checks by name.
	Ready map[string]func() error
	// Alive returns why the process should be restarted; optional.
	Alive func() error
	// UntilGracefulShutdown returns the time until a stop costs least; optional.
	UntilGracefulShutdown func() time.Duration
	// Profiles enables /debug/pprof for connections over loopback. Its clients can slow down the process and read
	// its command line.
	Profiles bool
	// Log is for internal errors; optional.
	Log *slog.Logger
}

// Handler returns the HTTP handler of the admin server.
func (a Admin) Handler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(a.Metrics, promhttp.HandlerOpts{
		ErrorHandling: promhttp.ContinueOnError,
		ErrorLog:      promLog{a.Log},
	}))
	mux.HandleFunc("GET /healthz", a.alive)
	mux.HandleFunc("GET /readyz", a.ready)
	if a.UntilGracefulShutdown != nil {
		mux.HandleFunc("GET /graceful-shutdown", a.awaitGracefulShutdown)
	}
	if a.Profiles {
		mux.Handle("GET /debug/pprof/", overLoopback(profiles()))
	}
	return mux
}

func (a Admin) alive(w http.ResponseWriter, _ *http.Request) {
	if a.Alive != nil {
		if err := a.Alive(); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
	}
	_, _ = fmt.Fprintln(w, "ok")
}

func (a Admin) ready(w http.ResponseWriter, _ *http.Request) {
	var lines []string
	status := http.StatusOK
	for _, name := range slices.Sorted(maps.Keys(a.Ready)) {
		state := "ready"
		if err := a.Ready[name](); err != nil {
			state = err.Error()
			status = http.StatusServiceUnavailable
		}
		lines = append(lines, name+": "+state)
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.WriteHeader(status)
	_, _ = fmt.Fprintln(w, strings.Join(lines, "\n"))
}

// awaitGracefulShutdown only waits, so it needs no authentication.
func (a Admin) awaitGracefulShutdown(w http.ResponseWriter, r *http.Request) {
	if actor.Sleep(r.Context(), a.UntilGracefulShutdown()) == nil {
		_, _ = fmt.Fprintln(w, "now")
	}
}

// limitedListener is a listener of package connlimit, which must know which connections have requests.
type limitedListener interface {
	HTTP(*http.Server) *http.Server
}

// Serve serves on a listener until ctx ends, and closes it. Running requests have two seconds
// to complete.
func (a Admin) Serve(ctx context.Context, l net.Listener) error { return serve(ctx, l, a.Handler()) }

// withoutNames refuses each host name but localhost. A web page could point its own name at this machine, and then let
// the browser read the replies (DNS rebinding).
func withoutNames(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		isIP := net.ParseIP((&url.URL{Host: r.Host}).Hostname()) != nil
		if !isIP && !loopback.Is(r.Host) {
			http.Error(w, "Use localhost or an IP address as the host.", http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}

func serve(ctx context.Context, l net.Listener, handler http.Handler) error {
	if loopback.Is(l.Addr().String()) {
		handler = withoutNames(handler)
	}
	server := &http.Server{Handler: handler, ReadHeaderTimeout: 5 * time.Second}
	if limited, ok := l.(limitedListener); ok {
		server = limited.HTTP(server)
	}
	if err := actor.ServeHTTP(ctx, server, l, 2*time.Second); err != nil {
		return fmt.Errorf("admin server: %w", err)
	}
	return nil
}

// promLog logs errors of promhttp.
type promLog struct{ log *slog.Logger }

func (p promLog) Println(v ...any) {
	if p.log != nil {
		p.log.Error("gathering metrics failed", KeyErr, strings.TrimSpace(fmt.Sprintln(v...)))
	}
}
