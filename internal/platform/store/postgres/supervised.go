package postgres

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/errtext"
)

// Supervised is a private server that is restarted, on the same socket, whenever it exits or refuses connections.
type Supervised struct {
	cfg           Config
	probeInterval time.Duration

	mu     sync.Mutex
	server *Server
	// failures counts restarts in a row that failed for another reason than a full disk.
	failures int
	// startErr is the result of the last restart.
	startErr error
}

// StartSupervised starts a server. Supervise must be called to have it restarted.
func StartSupervised(ctx context.Context, cfg Config) (*Supervised, error) {
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	server, err := Start(ctx, cfg)
	if err != nil {
		return nil, err
	}
	return &Supervised{cfg: cfg, probeInterval: 3 * time.Second, server: server}, nil
}

func (s *Supervised) current() *Server {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.server
}

// URL returns the address of the server's database.
func (s *Supervised) URL() string {
	server := s.current()
	return server.URL(server.Database())
}

// StartErr returns why the last restart has failed; nil if it has not. s may be nil.
func (s *Supervised) StartErr() error {
	if s == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.startErr
}

// Supervise restarts the server whenever it exits, until ctx ends. fail is called once if
// that is not possible.
func (s *Supervised) Supervise(ctx context.Context, fail func(error)) {
	actor.Supervisor{Log: s.cfg.Log}.Supervise(ctx,
		"postgres", func(ctx context.Context) error {
			if err := s.restart(ctx); errors.Is(err, errGivenUp) && ctx.Err() == nil {
				fail(fmt.Errorf("restarting the database failed: %w", err))
				return nil
			} else if err != nil {
				return err
			}
			return s.current().watch(ctx, s.probeInterval)
		})
}

// refusals is the number of probes in a row after which a server is restarted.
const refusals = 3

// watch returns an error when the server has exited. It stops a server that refuses connections.
func (s *Server) watch(ctx context.Context, interval time.Duration) (err error) {
	for n, refused := 1, 0; refused < refusals; n++ {
		select {
		case <-ctx.Done():
			return nil
		case <-s.done:
			return fmt.Errorf("database exited unexpectedly: %w", s.Err())
		case <-time.After(actor.OnBeat(time.Now(), interval)):
		}
		// A probe opens a connection, so while all is well only one check in probeShare makes one.
		maySkipProbe := refused == 0 && n%probeShare != 0
		if maySkipProbe && s.looksReady() {
			continue
		}
		refused++
		if err = s.probe(ctx, s.cfg.Database); !needsRestart(err) {
			refused = 0
		}
	}
	stopping, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	s.terminate(stopping)
	return fmt.Errorf("database refused connections: %w", err)
}

// needsRestart is false for a server that is slow, lacks resources, or recovers: a restart would only delay it.
func needsRestart(err error) bool {
	refusal, ok := errors.AsType[*pgconn.PgError](err)
	switch {
	case !ok:
		return errors.Is(err, syscall.ENOENT) || errors.Is(err, syscall.ECONNREFUSED)
	case refusal.Code == "57P03": // after SIGTERM it waits for the end of the node's sessions
		return errtext.PostgresShutsDown(refusal)
	}
	// Errors of the system, internal errors, and shared memory that cannot be attached.
	return strings.HasPrefix(refusal.Code, "58") || strings.HasPrefix(refusal.Code, "XX") || refusal.Code == "55000"
}

// restarts is how often a restart is tried, over about two minutes. A full disk has no
// limit: it only needs room.
const restarts = 12

var errGivenUp = errors.New("it cannot be restarted")

// restart starts the server unless it runs.
func (s *Supervised) restart(ctx context.Context) error {
	old := s.current()
	select {
	case <-old.Done():
	default:
		return nil
	}
	old.Stop(ctx) // releases the directory
	server, err := Start(ctx, s.cfg)
	s.mu.Lock()
	s.startErr = err
	s.mu.Unlock()
	switch {
	case err == nil && server.URL("") != old.URL(""):
		server.Stop(ctx)
		return fmt.Errorf("%w: its socket changed; restart the process", errGivenUp)
	case err == nil:
		s.mu.Lock()
		defer s.mu.Unlock()
		s.server = server
		s.failures = 0
		s.cfg.Log.Info("database restarted")
		return nil
	case errtext.DiskFull(err):
		return fmt.Errorf("no space left for the database in %s: %w", s.cfg.Dir, err)
	}
	s.failures++
	if s.failures >= restarts {
		return fmt.Errorf("%w: %w", errGivenUp, err)
	}
	return err
}

// Stop ends the server; Supervise must have returned.
func (s *Supervised) Stop(ctx context.Context) { s.current().Stop(ctx) }

// probeShare is the number of checks for each probe of a server that looks ready, since a probe makes it fork.
const probeShare = 10

// looksReady reports whether the files of the server say that it accepts connections.
func (s *Server) looksReady() bool {
	status, _ := os.ReadFile(filepath.Join(s.layout.data, pidName))
	return bytes.HasSuffix(bytes.TrimSpace(status), []byte("ready")) && !absent(filepath.Join(s.socket, socketName))
}
