package console

import (
	"context"
	"errors"
	"fmt"
	"html/template"
	"log/slog"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/loopback"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/tracing/listeners"
	"github.com/smeshery/smeshery/services/api-gateway/internal/actions"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
	"github.com/smeshery/smeshery/services/api-gateway/internal/serve"
)

// Name is the name of the console among the gateway's listeners.
const Name = "console"

const (
	// ioTimeout bounds reading a request, and each write.
	ioTimeout = 15 * time.Second
	// maxRequest bounds the headers and the body of a request, each in bytes.
	maxRequest = 64 << 10
	// policy allows nothing but the console's own files: no inline scripts or styles, no eval.
	policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
		"form-action 'self'; base-uri 'none'; frame-ancestors 'none'"
)

// Options are the configuration and the dependencies of a console; all are required.
type Options struct {
	Config      Config
	Node        *node.Node
	Monitor     *monitor.Monitor
	Actions     actions.API
	Log         *slog.Logger
	Registry    prometheus.Registerer
	ConnLimits  connlimit.Limits
	Connections *connlimit.Metrics
}

// Console is an open listener.
type Console struct {
	Options
	templates map[string]*template.Template
	listener  *connlimit.Listener
	ended     endedCopy
	tokens    serve.TokenFiles
	// tokenWarnings keeps requests from filling the log while the tokens are unusable.
	tokenWarnings rate.Sometimes

	streams, exports atomic.Int64
	seconds          *prometheus.HistogramVec
	refused          *prometheus.CounterVec
}

// Listen checks the tokens and opens the address; Run serves requests.
func Listen(ctx context.Context, o Options) (c *Console, err error) {
	c = &Console{Options: o, tokenWarnings: rate.Sometimes{Interval: time.Minute}}
	// Until we have read who has signed out, all sessions from before this start count as ended.
	c.ended.last = activation.SessionsEndedThrough(time.Now().Add(sessionTTL))
	if _, err := newGate(&c.Config, &c.tokens); err != nil {
		return nil, err
	}
	c.registerMetrics()
	if err := c.parseTemplates(); err != nil {
		return nil, fmt.Errorf("console: %w", err)
	}
	return c, o.Config.Bind(func(address string) (err error) {
		c.listener, err = connlimit.Listen(ctx, address, Name, o.ConnLimits, o.Connections)
		return err
	})
}

func (c *Console) registerMetrics() {
	const prefix = "smeshery_api_gateway_console_"
	c.seconds = metric.HistogramVec(c.Registry, prefix+"page_seconds",
		"Time to read, render and send a page.", nil, "page")
	c.refused = metric.CounterVec(c.Registry, prefix+"refused_total",
		"Refused requests, by reason: host, origin, token, role.", "reason")
	metric.GaugeFunc(c.Registry, prefix+"open_pages", "Open pages that receive live updates.",
		func() float64 { return float64(c.streams.Load()) })
}

// Addr returns the address of the listener.
func (c *Console) Addr() net.Addr { return c.listener.Addr() }

// Close closes a console that never ran.
func (c *Console) Close() { _ = c.listener.Close() }

// Run serves requests until ctx ends.
func (c *Console) Run(ctx context.Context) error {
	following, ctx := actor.NewGroup(ctx)
	defer following.Stop()
	following.Spawn(func() { c.followEndedSessions(ctx) })
	server := c.listener.HTTP(&http.Server{
		Handler: c.protect(c.routes()), ReadTimeout: ioTimeout, WriteTimeout: ioTimeout,
		IdleTimeout: 2 * time.Minute, MaxHeaderBytes: maxRequest,
		ErrorLog: slog.NewLogLogger(c.Log.Handler(), slog.LevelWarn),
	})
	inspectClients(server)
	defer context.AfterFunc(ctx, func() { _ = server.Close() })() // open pages reconnect
	c.Log.Info("listening", "listener", Name, "address", c.Addr().String())
	if err := server.Serve(c.listener); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("console listener: %w", err)
	}
	return nil
}

// protect refuses the requests that other sites make a browser send.
func (c *Console) protect(next http.Handler) http.Handler {
	origins := http.NewCrossOriginProtection()
	return http.MaxBytesHandler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", policy)
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "same-origin")
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		h.Set("Cache-Control", "no-store")
		switch {
		case c.Config.readsWithoutSession() && !loopback.Is(r.Host): // DNS rebinding
			c.refused.WithLabelValues("host").Inc()
			http.Error(w, "Open the console as localhost. Other names need --console-auth=session or proxy.",
				http.StatusForbidden)
		case origins.Check(r) != nil:
			c.refused.WithLabelValues("origin").Inc()
			http.Error(w, "Nothing was done: the request came from another site.", http.StatusForbidden)
		default:
			next.ServeHTTP(w, r)
		}
	}), maxRequest)
}

func (c *Console) routes() http.Handler {
	mux := http.NewServeMux()
	for pattern, p := range map[string]page{
		"/{$}":               {"overview", "Overview", "Overview", c.overview},
		"/peers":             {"peers", "Peers", "Overview", c.peers},
		"/runbook":           {"runbook", "Runbook", "Overview", runbook},
		"/identities":        {"identities", "Identities", "Identities", onceRead(identities)},
		"/identities/{id}":   {"identity", "Identity", "Identities", c.identity},
		"/work":              {"work", "Work", "Work", onceRead(work)},
		"/farm":              {"farm", "Farm", "Farm", onceRead(farm)},
		"/machine":           {"machine", "Machine", "Farm", onceRead(machinePage)},
		"/disk":              {"disk", "Disk", "Farm", onceRead(diskPage)},
		"/copies":            {"copies", "Unused and damaged data", "Farm", onceRead(copies)},
		"/wallet":            {"wallet", "Wallet", "Wallet", c.wallet},
		"/statement":         {statementPage, "Statement", "Wallet", c.statement},
		"/layers":            {"layers", "Layers", "Explorer", c.layers},
		"/layers/{id}":       {"layer", "Layer", "Explorer", c.layer},
		"/blocks/{id}":       {"block", "Block", "Explorer", c.block},
		"/transactions":      {"transactions", "Transactions", "Explorer", c.transactions},
		"/transactions/{id}": {"transaction", "Transaction", "Explorer", c.transaction},
		"/accounts":          {"accounts", "Accounts", "Explorer", c.accounts},
		"/accounts/{id}":     {"account", "Account", "Explorer", c.account},
		"/atxs":              {"atxs", "ATXs", "Explorer", c.atxs},
		"/atxs/{id}":         {"atx", "ATX", "Explorer", c.activation},
		"/actions":           {"actions", "Actions", "Actions", c.audit},
		"/actions/{id}":      c.actionPage(nil, nil),
		"/":                  failedPage(notFound("The console has no page at this address.")),
	} {
		mux.Handle("GET "+pattern, c.authenticated(func(w http.ResponseWriter, r *request) { c.serve(w, r, p) }))
	}
	mux.Handle("GET /search", c.authenticated(c.search))
	mux.Handle("GET /identities.csv", c.authenticated(c.export(exportIdentities)))
	mux.Handle("GET /epochs.csv", c.authenticated(c.export(c.exportEpochs)))
	mux.Handle("GET /rewards.csv", c.authenticated(c.export(c.exportRewards)))
	mux.Handle("GET /statement.csv", c.authenticated(c.export(c.exportStatement)))
	mux.Handle("GET /transactions.csv", c.authenticated(c.export(c.exportTransactions)))
	mux.Handle("POST /actions/{id}", c.authenticated(c.action))
	mux.HandleFunc("GET /login", c.loginForm)
	mux.HandleFunc("POST /login", c.login)
	mux.HandleFunc("POST /logout", c.logout)
	mux.HandleFunc("GET /static/", serveAsset)
	return listeners.Mux(mux)
}
