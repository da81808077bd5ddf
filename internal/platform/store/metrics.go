package store

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/health"
)

const (
	// serverTTL is how long the metrics of the server are cached while no query fails.
	serverTTL = 25 * time.Second
	// sizesTTL is longer, because Postgres looks at every file of the database to compute its size.
	sizesTTL = 5 * time.Minute
	// serverTimeout is how long a scrape waits for the server.
	serverTimeout = time.Second
)

// NewLoginRefused returns the gauge for the results of CheckLogin.
func NewLoginRefused() prometheus.Gauge {
	return prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "smeshery_process_database_login_refused",
		Help: "1 while Postgres rejects a password or certificate from the process's files.",
	})
}

// metrics of a pool and of its server.
type metrics struct {
	pool    *DB
	schema  string
	timeout time.Duration
	health  health.Reporter

	seconds prometheus.Histogram
	failed  *prometheus.CounterVec

	connections, limit, acquires, waited, waits, canceled *prometheus.Desc
	up, size, schemaSize, server, serverLimit, oldest     *prometheus.Desc
	asynchronous                                          *prometheus.Desc

	// suspect is set if a query has lost its connection since the server was read.
	suspect atomic.Bool

	mu          sync.Mutex
	read, sized time.Time
	cached      server
}

// server has the metrics of Postgres.
type server struct {
	up                 bool
	size, schema       int64
	connections, limit int64
	oldestTransaction  float64
	asynchronous       int64
}

func newMetrics(service string) *metrics {
	prefix := "smeshery_" + strings.ReplaceAll(service, "-", "_") + "_database_"
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc(prefix+name, help, labels, nil)
	}
	return &metrics{
		timeout: serverTimeout,
		seconds: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: prefix + "query_seconds", Help: "Duration of queries and batches, including reading the rows.",
			Buckets: prometheus.ExponentialBuckets(0.0002, 4, 9),
		}),
		failed: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "query_errors_total",
			Help: "Failed queries, by SQLSTATE class. If there was no response, the class is timeout or connection.",
		}, []string{"class"}),
		connections:  desc("connections", "Pool connections, by state.", "state"),
		limit:        desc("connections_limit", "Maximum pool size."),
		acquires:     desc("acquires_total", "Connections acquired from the pool."),
		waited:       desc("acquire_seconds_total", "Time spent waiting for connections."),
		waits:        desc("acquire_waits_total", "Connections acquired after a wait."),
		canceled:     desc("acquires_canceled_total", "Acquisitions canceled before a connection was available."),
		up:           desc("up", "1 if the server replied to the last query for these metrics."),
		size:         desc("size_bytes", "Size of the whole database."),
		schemaSize:   desc("schema_bytes", "Size of the service's tables and indexes."),
		server:       desc("server_connections", "Connections to the server from all clients."),
		serverLimit:  desc("server_connections_limit", "Maximum number of connections to the server."),
		oldest:       desc("oldest_transaction_seconds", "Age of the oldest open transaction."),
		asynchronous: desc("asynchronous_standbys", "Connected standbys that commits never wait for."),
	}
}

// Describe implements prometheus.Collector.
func (m *metrics) Describe(ch chan<- *prometheus.Desc) {
	m.seconds.Describe(ch)
	m.failed.Describe(ch)
	for _, d := range []*prometheus.Desc{
		m.connections, m.limit, m.acquires, m.waited, m.waits, m.canceled,
		m.up, m.size, m.schemaSize, m.server, m.serverLimit, m.oldest, m.asynchronous,
	} {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (m *metrics) Collect(ch chan<- prometheus.Metric) {
	m.seconds.Collect(ch)
	m.failed.Collect(ch)
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	counter := func(d *prometheus.Desc, v float64) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.CounterValue, v)
	}
	s := m.pool.Stat()
	gauge(m.connections, float64(s.AcquiredConns()), "used")
	gauge(m.connections, float64(s.IdleConns()), "idle")
	gauge(m.connections, float64(s.ConstructingConns()), "opening")
	gauge(m.limit, float64(s.MaxConns()))
	counter(m.acquires, float64(s.AcquireCount()))
	counter(m.waited, s.AcquireDuration().Seconds())
	counter(m.waits, float64(s.EmptyAcquireCount()))
	counter(m.canceled, float64(s.CanceledAcquireCount()))
	seen := m.readServer()
	if !seen.up {
		gauge(m.up, 0)
		return
	}
	gauge(m.up, 1)
	gauge(m.size, float64(seen.size))
	if m.schema != "" {
		gauge(m.schemaSize, float64(seen.schema))
	}
	gauge(m.server, float64(seen.connections))
	gauge(m.serverLimit, float64(seen.limit))
	gauge(m.oldest, seen.oldestTransaction)
	gauge(m.asynchronous, float64(seen.asynchronous))
}

// Load is how busy a pool and its server are. The figures of a server that does not reply are 0.
type Load struct {
	// PoolExhausted is set if all connections of the pool are in use.
	PoolExhausted bool
	// Connections is the share of the server's connections that all clients have taken.
	Connections float64
	// OldestTransaction is the age of the oldest open transaction, in seconds.
	OldestTransaction float64
	// AsynchronousStandbys is the number of connected standbys that the commits of this pool never wait for.
	AsynchronousStandbys int64
}

// PoolLoad is the part of Load that needs no query.
func (db *DB) PoolLoad() Load {
	pool := db.Stat()
	return Load{PoolExhausted: db.metrics != nil && pool.AcquiredConns() >= pool.MaxConns()}
}

// Load may query the server. It is zero for a pool without Config.Registry.
func (db *DB) Load() Load {
	load := db.PoolLoad()
	if db.metrics == nil {
		return load
	}
	if s := db.metrics.readServer(); s.up {
		load.Connections = float64(s.connections) / float64(s.limit)
		load.OldestTransaction = s.oldestTransaction
		load.AsynchronousStandbys = s.asynchronous
	}
	return load
}

// readServer returns the cached metrics of the server, or queries them.
func (m *metrics) readServer() server {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := time.Now()
	age := now.Sub(m.read)
	stale := age >= serverTTL
	// The cache expires earlier if the server was down, or if a query has lost its connection since.
	if !stale && age >= serverTTL/5 {
		stale = m.suspect.Swap(false) || !m.cached.up
	}
	if !stale {
		return m.cached
	}
	ctx, cancel := context.WithTimeout(context.Background(), m.timeout)
	defer cancel()
	m.cached.up = m.pool.Inspect(ctx, func(q Querier) error { return m.queryServer(ctx, q, now) }) == nil
	m.read = now
	return m.cached
}

// queryServer ignores a failure of the sizes, which wait for each table that is locked.
func (m *metrics) queryServer(ctx context.Context, q Querier, now time.Time) error {
	s := &m.cached
	if err := q.QueryRow(ctx, statement("load")).Scan(&s.connections, &s.limit, &s.oldestTransaction); err != nil {
		return err
	}
	if err := q.QueryRow(ctx, statement("asynchronous_standbys")).Scan(&s.asynchronous); err != nil {
		return err
	}
	sizesAreDue := m.sized.IsZero() || now.Sub(m.sized) >= sizesTTL
	if sizesAreDue && q.QueryRow(ctx, statement("sizes"), m.schema).Scan(&s.size, &s.schema) == nil {
		m.sized = now
	}
	return nil
}

// startKey is the context key for the start of a query.
type startKey struct{}

// TraceQueryStart implements pgx.QueryTracer.
func (m *metrics) TraceQueryStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	return context.WithValue(ctx, startKey{}, time.Now())
}

// TraceQueryEnd implements pgx.QueryTracer.
func (m *metrics) TraceQueryEnd(ctx context.Context, _ *pgx.Conn, data pgx.TraceQueryEndData) {
	m.ended(ctx, data.Err)
}

// TraceBatchStart implements pgx.BatchTracer.
func (m *metrics) TraceBatchStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceBatchStartData) context.Context {
	return context.WithValue(ctx, startKey{}, time.Now())
}

// TraceBatchQuery implements pgx.BatchTracer.
func (m *metrics) TraceBatchQuery(context.Context, *pgx.Conn, pgx.TraceBatchQueryData) {}

// TraceBatchEnd implements pgx.BatchTracer.
func (m *metrics) TraceBatchEnd(ctx context.Context, _ *pgx.Conn, data pgx.TraceBatchEndData) {
	m.ended(ctx, data.Err)
}

const queriesFailing = "Queries from {service} are being cancelled or losing their Postgres connection"

func (m *metrics) ended(ctx context.Context, err error) {
	if at, ok := ctx.Value(startKey{}).(time.Time); ok {
		m.seconds.Observe(time.Since(at).Seconds())
	}
	// A query that its caller cancels while it is sent fails with a timeout of the socket.
	answered := err == nil || NotFound(err)
	cancelled := errors.Is(err, context.Canceled) || errors.Is(ctx.Err(), context.Canceled)
	if answered {
		m.health.Call(health.RequestsFailing, queriesFailing, nil)
	}
	if answered || cancelled {
		return
	}
	class := "connection"
	if code := Code(err); len(code) >= 2 {
		class = code[:2]
	}
	if class == "connection" || class == "57" { // 57: the server shuts down
		m.suspect.Store(true)
	}
	if class == "connection" && ctx.Err() != nil { // the server may only be busy
		class = "timeout"
	}
	m.failed.WithLabelValues(class).Inc()
	switch class {
	case "connection", "57":
		m.health.Call(health.RequestsFailing, queriesFailing, err)
	case "53", "58", "XX": // the server lacks a resource, cannot use its files, or has a fault
		m.health.Within(5 * time.Minute).Event(health.Finding{Code: health.DatabaseErrors, Err: err})
	}
}
