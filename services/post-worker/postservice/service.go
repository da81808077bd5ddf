package postservice

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

// Config configures a Service.
type Config struct {
	// Dirs have the PoST data of one identity each.
	Dirs []string
	// Address is the node's: host:port, with http:// (default) or https://.
	Address string
	// TLS has all files or none. Domain is the name in the node's certificate; default its host.
	TLS    mtls.Files
	Domain string
	// Reconnect is the pause before each further connection.
	Reconnect time.Duration
	// MaxRetries is how often in a row a failed connection is retried; negative is for ever.
	MaxRetries int
	// DiskTimeout is how long a system call may take before its disk counts as hung; default 30 s.
	DiskTimeout time.Duration
	// Prove configures proofs. The service sets LabelsPerUnit and the callbacks.
	Prove postdata.ProveConfig
}

// Service serves the PoST data of some identities to one node.
type Service struct {
	cfg  Config
	log  *slog.Logger
	node *node

	mu sync.Mutex
	// identities has an entry for each of cfg.Dirs, which is nil for a directory that could not be read yet.
	identities []*identity
}

// New validates the configuration, and reads certificates. It does not use the directories.
func New(cfg Config, log *slog.Logger) (*Service, error) {
	nonces := cfg.Prove.Nonces
	validNonces := nonces > 0 && nonces <= post.NumNonces && nonces%post.NoncesPerGroup == 0
	switch {
	case len(cfg.Dirs) == 0:
		return nil, errors.New("a PoST data directory is required")
	case !validNonces:
		return nil, fmt.Errorf("%w, got %d", post.ErrNonceRange, nonces)
	case cfg.Prove.Params.K1 == 0 || cfg.Prove.Params.K2 == 0:
		return nil, errors.New("--k1 and --k2 must be at least 1")
	case !cfg.Prove.Params.Scrypt.Valid():
		return nil, post.ErrScryptParams
	}
	node, err := newNode(&cfg)
	if err != nil {
		return nil, err
	}
	cfg.Prove.Scheduler = cmp.Or(cfg.Prove.Scheduler, postdata.NewScheduler(cfg.Prove.Threads))
	cfg.DiskTimeout = cmp.Or(cfg.DiskTimeout, diskwatch.DefaultTimeout)
	return &Service{cfg: cfg, log: log, node: node, identities: make([]*identity, len(cfg.Dirs))}, nil
}

// Run serves until ctx ends or MaxRetries is reached. It returns when proofs have saved their work, except on disks
// that hang.
func (s *Service) Run(ctx context.Context) error {
	group, ctx := actor.NewGroup(ctx)
	for i := range s.cfg.Dirs {
		group.Go(func() error {
			id, err := s.await(ctx, i)
			if id == nil {
				return err
			}
			id.proving = group
			id.timeout = s.cfg.DiskTimeout
			return s.node.serve(ctx, id)
		})
	}
	return group.Wait()
}

// await returns the identity of a directory as soon as that can be used; nil if ctx ends before. If it is the only
// directory, its errors end the service, as they end the existing one (spec 02 §14.1).
func (s *Service) await(ctx context.Context, i int) (*identity, error) {
	dir := s.cfg.Dirs[i]
	logged := ""
	for {
		id, err := s.open(ctx, i)
		switch {
		case ctx.Err() != nil:
			return nil, nil //nolint:nilerr // stopping is no failure
		case err == nil:
			if logged != "" {
				id.log.Info("PoST data is available again")
			}
			return id, nil
		case len(s.cfg.Dirs) == 1 && !errors.Is(err, diskwatch.ErrHung):
			return nil, fmt.Errorf("%s: %w", dir, err)
		case err.Error() != logged:
			logged = err.Error()
			s.log.Error("PoST data is not available; retrying", "dir", dir, telemetry.KeyErr, err)
		}
		_ = actor.Sleep(ctx, s.cfg.Reconnect) // the loop checks ctx
	}
}

// open reads a directory, and adds its identity.
func (s *Service) open(ctx context.Context, i int) (*identity, error) {
	dir, err := filepath.Abs(s.cfg.Dirs[i])
	if err != nil {
		return nil, err
	}
	id, err := diskwatch.Run(ctx, dir, s.cfg.DiskTimeout, func(context.Context) (*identity, error) {
		return newIdentity(postdata.At(dir), s.cfg.Prove, s.log)
	})
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, other := range s.identities {
		if other != nil && other.meta.NodeID == id.meta.NodeID {
			return nil, fmt.Errorf("%s has data for the same identity; use one of them", other.dir)
		}
	}
	s.identities[i] = id
	return id, nil
}
