package postgres

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Supervised is a private server that is restarted, on the same socket, whenever it exits.
type Supervised struct {
	cfg Config

	mu     sync.Mutex
	server *Server
	// failures counts restarts in a row that failed for another reason than a full disk.
	failures int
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
	return &Supervised{cfg: cfg, server: server}, nil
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

// Supervise restarts the server whenever it exits, until ctx ends. fail is called once if
// that is not possible.
func (s *Supervised) Supervise(ctx context.Context, fail func(error)) {
	actor.NewSupervisor(actor.DefaultBackoff(), s.cfg.Log, nil).Supervise(ctx,
		"postgres", func(ctx context.Context) error {
			if err := s.restart(ctx); errors.Is(err, errGivenUp) && ctx.Err() == nil {
				fail(fmt.Errorf("restarting the database failed: %w", err))
				return nil
			} else if err != nil {
				return err
			}
			server := s.current()
			select {
			case <-ctx.Done():
				return nil
			case <-server.Done():
				return fmt.Errorf("database exited unexpectedly: %w", server.Err())
			}
		})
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
	switch {
	case err == nil && server.URL("") != old.URL(""):
		server.Stop(ctx)
		return fmt.Errorf("%w: its socket changed; restart the process", errGivenUp)
	case err == nil:
		s.mu.Lock()
		defer s.mu.Unlock()
		s.server, s.failures = server, 0
		s.cfg.Log.Info("database restarted")
		return nil
	case full(err):
		return fmt.Errorf("no space left for the database in %s: %w", s.cfg.Dir, err)
	}
	if s.failures++; s.failures >= restarts {
		return fmt.Errorf("%w: %w", errGivenUp, err)
	}
	return err
}

// full reports whether a start failed for lack of space, by the text of the system or the
// end of the server's log.
func full(err error) bool {
	return strings.Contains(strings.ToLower(err.Error()), "no space left on device")
}

// Stop ends the server; Supervise must have returned.
func (s *Supervised) Stop(ctx context.Context) { s.current().Stop(ctx) }
