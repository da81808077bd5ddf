package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// connectTimeout is the time for a login at one host, unless the URL has connect_timeout.
const connectTimeout = 5 * time.Second

// connector prepares all connections of this package. It keeps only the text of the URL, because parsing reads the
// files that the URL names, and those change while a node runs.
type connector struct {
	url string
	// name replaces the application_name of the URL; optional.
	name     string
	sockets  *sockets
	failures writeFailures
}

func newConnector(url string) *connector { return &connector{url: url, sockets: newSockets()} }

// Connect opens one connection with the role of the login.
func Connect(ctx context.Context, url string) (*pgx.Conn, error) {
	return newConnector(url).connect(ctx, new(session))
}

// CheckLogin returns why a role could not log in after a restart, with only the files as they are now. Open connections
// say nothing about that. As for Open, a user in the URL replaces the role.
func CheckLogin(ctx context.Context, url, role string) error {
	cfg, err := newConnector(WithUser(url, role)).config(ctx, "")
	if err != nil {
		return err
	}
	if err := tryLogin(ctx, cfg); err != nil {
		return err
	}
	rememberPassword(cfg)
	return nil
}

// config returns the configuration for one new connection. formerPassword is tried last, unless it is empty.
func (c *connector) config(ctx context.Context, formerPassword string) (*pgx.ConnConfig, error) {
	parsed, err := pgxpool.ParseConfig(c.url) // pgx.ParseConfig would send the parameters pool_* to the server
	if err != nil {
		return nil, fmt.Errorf("database url: %w", err)
	}
	cfg := parsed.ConnConfig
	cfg.ConnectTimeout = cmp.Or(cfg.ConnectTimeout, connectTimeout)
	cfg.DialFunc = c.sockets.current.Load().dial
	if c.name != "" {
		cfg.RuntimeParams["application_name"] = c.name
	}
	verifyRemote(&cfg.Config, c.url)
	c.failures.watch(&cfg.Config)
	preferLastHost(&cfg.Config)
	return cfg, choosePassword(ctx, cfg, formerPassword)
}

// beforeConnect replaces the configuration that a pool has parsed when it was opened.
func (c *connector) beforeConnect(ctx context.Context, cfg *pgx.ConnConfig) error {
	current, err := c.config(ctx, lastPassword(c.url))
	if err != nil {
		return err
	}
	current.Tracer = cfg.Tracer
	*cfg = *current
	return nil
}

// connect opens a connection outside of a pool. In a session without settings, it has the role of the login.
func (c *connector) connect(ctx context.Context, session *session) (*pgx.Conn, error) {
	cfg, err := c.config(ctx, lastPassword(c.url))
	if err != nil {
		return nil, err
	}
	conn, err := pgx.ConnectConfig(ctx, cfg)
	if err != nil {
		return nil, err
	}
	if err := session.start(ctx, conn); err != nil {
		return nil, errors.Join(err, conn.Close(ctx))
	}
	return conn, nil
}

// tryLogin opens a connection, and closes it.
func tryLogin(ctx context.Context, cfg *pgx.ConnConfig) error {
	conn, err := pgx.ConnectConfig(ctx, cfg)
	if err != nil {
		return err
	}
	_ = conn.Close(ctx) // the login has succeeded all the same
	return nil
}
