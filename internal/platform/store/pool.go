package store

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/multitracer"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/semaphore"

	"github.com/smeshery/smeshery/internal/platform/health"
)

// Config configures a pool.
type Config struct {
	// URL is a connection string (postgres://… or key=value). Passwords should be in a file
	// that it names, or in PGPASSFILE. Without a user, the pool logs in as the role of the
	// service. Otherwise the user must be a member of that role, and not a superuser.
	URL string
	// Schema is the service's schema. The pool has its writer role, and search_path starts
	// with it. If it is empty, the pool has the role of the login.
	Schema string
	// ReadOnly selects the reader role instead of the writer role.
	ReadOnly bool
	// AllowSuperuser is for commands of the database's owner, never for services.
	AllowSuperuser bool
	// Replicated states that the caller runs TerminateFrozen. Other replicas may then end this pool's sessions.
	Replicated bool
	// Probe marks a pool that only waits for a migration, so that the migration does not wait for this pool in turn.
	Probe bool
	// MaxConns is the maximum size of the pool, unless the URL has pool_max_conns; 0 is 8.
	MaxConns int
	// MaxIdle is for how long the pool keeps a connection that it does not need; 0 leaves that to the URL.
	MaxIdle time.Duration
	// Admit is called with each new connection, which the pool uses only if the result is nil; optional.
	Admit func(context.Context, Querier) error
	// Registry is for metrics; optional.
	Registry prometheus.Registerer
	// Health gets the failures of queries, if there is a Registry.
	Health health.Reporter
	// Service is in the names of the metrics; the default is Schema.
	Service string
}

// DB is a connection pool of one service.
type DB struct {
	*pgxpool.Pool
	schema    string
	connector *connector
	session   *session
	// metrics is nil without Config.Registry.
	metrics *metrics
}

// Open opens a pool and checks that it can connect with its role. The error is ErrSuperuser if
// the login is a superuser.
func Open(ctx context.Context, cfg Config) (*DB, error) {
	role, err := cfg.role()
	if err != nil {
		return nil, err
	}
	url := cfg.URL
	if role != "" {
		url = WithUser(url, role)
	}
	pc, err := cfg.parse(url)
	if err != nil {
		return nil, fmt.Errorf("database url: %w", err)
	}
	connector := newConnector(url)
	connector.name = cfg.applicationName(pc.ConnConfig.RuntimeParams["application_name"])
	session := &session{settings: cfg.settings(role), admit: cfg.Admit}
	pc.BeforeConnect = connector.beforeConnect
	pc.AfterConnect = session.start
	pc.ShouldPing = shouldPing
	if cfg.MaxIdle > 0 {
		// Each check reverses the order in which connections are used, so more frequent ones would keep all in use.
		pc.MaxConnIdleTime, pc.HealthCheckPeriod = cfg.MaxIdle, cfg.MaxIdle+time.Second
	}
	service := cmp.Or(cfg.Service, cfg.Schema)
	tracer := multitracer.New(spans{service})
	var measured *metrics
	if cfg.Registry != nil {
		measured = newMetrics(service)
		measured.health = cfg.Health
		tracer = multitracer.New(spans{service}, measured)
	}
	tracer.PoolAcquireTracers = []pgxpool.AcquireTracer{admission{semaphore.NewWeighted(int64(pc.MaxConns))}}
	pc.ConnConfig.Tracer = tracer
	pool, err := pgxpool.NewWithConfig(ctx, pc)
	if err != nil {
		return nil, fmt.Errorf("open database: %w", err)
	}
	if err := checkPrivileges(ctx, pool, role, cfg.AllowSuperuser); err != nil {
		pool.Close()
		return nil, fmt.Errorf("open database: %w", err)
	}
	db := &DB{pool, cfg.Schema, connector, session, measured}
	if measured != nil {
		measured.pool = db
		measured.schema = cfg.Schema
		if err := cfg.Registry.Register(measured); err != nil {
			pool.Close()
			return nil, fmt.Errorf("database metrics: %w", err)
		}
	}
	return db, nil
}

// parse returns the configuration of a pool, with the size that the URL asks for.
func (cfg Config) parse(url string) (*pgxpool.Config, error) {
	const defaultMaxConns = 8
	pc, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, err
	}
	given, err := pgconn.ParseConfig(url) // pgxpool does not tell its default from a given value
	if err != nil {
		return nil, err
	}
	if given.RuntimeParams["pool_max_conns"] == "" {
		pc.MaxConns = max(int32(cmp.Or(cfg.MaxConns, defaultMaxConns)), pc.MinConns, pc.MinIdleConns)
	}
	return pc, nil
}

// role returns the role of the pool; empty for the role of the login.
func (cfg Config) role() (string, error) {
	switch {
	case cfg.Schema != "" && !validName(cfg.Schema):
		return "", fmt.Errorf("schema name %q: expected lower-case letters, digits and _", cfg.Schema)
	case cfg.ReadOnly:
		return ReaderRole, nil
	case cfg.Schema != "":
		return WriterRole(cfg.Schema), nil
	}
	return "", nil
}

// settings returns the Postgres settings of the pool's sessions.
func (cfg Config) settings(role string) map[string]string {
	settings := make(map[string]string)
	if cfg.ReadOnly {
		settings["default_transaction_read_only"] = "on"
	}
	if role != "" {
		settings["role"] = role
	}
	if cfg.Schema != "" {
		settings["search_path"] = cfg.Schema
	}
	return settings
}

// applicationName extends the name from the URL. The statement terminate_frozen recognizes a pool by its random part.
func (cfg Config) applicationName(given string) string {
	name := cmp.Or(given, "smeshery")
	if cfg.Probe {
		return name + " (probe)"
	}
	if cfg.Replicated {
		name = fmt.Sprintf("%.32s #%.8s", name, rand.Text()) // Postgres truncates it to 63 bytes
	}
	return strings.TrimSpace(name + " " + cfg.Schema)
}

// Schema returns Config.Schema.
func (db *DB) Schema() string { return db.schema }

// Beginner begins transactions: a *DB, a connection, or a transaction, which creates a
// savepoint.
type Beginner interface {
	Begin(ctx context.Context) (pgx.Tx, error)
}

// ErrCommitUnknown is returned if the connection was lost during a commit. The caller must
// read the rows to find out whether it succeeded.
var ErrCommitUnknown = errors.New("it is unknown whether the transaction committed")

// InTx runs f in a transaction and commits it. If f fails or panics, it rolls back; errors of f
// are returned unchanged.
func InTx(ctx context.Context, db Beginner, f func(tx pgx.Tx) error) error {
	tx, err := db.Begin(ctx)
	if err != nil {
		return fmt.Errorf("begin: %w", err)
	}
	// This does nothing after a commit. It ignores the cancellation of ctx, because a failed
	// rollback would close the connection.
	defer func() { _ = tx.Rollback(context.WithoutCancel(ctx)) }()
	if err := f(tx); err != nil {
		return err
	}
	return commit(ctx, tx)
}

func commit(ctx context.Context, tx pgx.Tx) error {
	err := tx.Commit(ctx)
	if err == nil {
		return nil
	}
	code := Code(err)
	rolledBack := errors.Is(err, pgx.ErrTxCommitRollback) || errors.Is(err, pgx.ErrTxClosed)
	if code != "" || rolledBack {
		return fmt.Errorf("commit: %w", err) // certainly not committed
	}
	return fmt.Errorf("commit: %w: %w", ErrCommitUnknown, err)
}

// retries is the number of attempts of RetryTx.
const retries = 5

// RetryTx calls InTx again after serialization failures and deadlocks. f must be idempotent.
func RetryTx(ctx context.Context, db Beginner, f func(tx pgx.Tx) error) error {
	var err error
	for range retries {
		if err = InTx(ctx, db, f); !Retryable(err) || ctx.Err() != nil {
			return err
		}
	}
	return err
}

// RequireDurable sets synchronous_commit for this transaction: the commit waits until it is on
// disk, and on the synchronous standby if there is one.
func RequireDurable(ctx context.Context, tx pgx.Tx) error {
	_, err := tx.Exec(ctx, "SET LOCAL synchronous_commit = on")
	return err
}
