package postservice

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/smeshery/smeshery/internal/engine/postdata"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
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
	// Prove configures proofs. The service sets LabelsPerUnit and the callbacks.
	Prove postdata.ProveConfig
}

// Service serves the PoST data of some identities to one node.
type Service struct {
	node       *node
	identities []*identity
}

// New validates the configuration, and reads certificates and metadata.
func New(cfg Config, log *slog.Logger) (*Service, error) {
	switch n := cfg.Prove.Nonces; {
	case len(cfg.Dirs) == 0:
		return nil, errors.New("a directory of PoST data is required")
	case n == 0 || n%post.NoncesPerGroup != 0 || n > post.NumNonces:
		return nil, fmt.Errorf("%w, got %d", post.ErrNonceRange, n)
	case cfg.Prove.Params.K1 == 0 || cfg.Prove.Params.K2 == 0:
		return nil, errors.New("--k1 and --k2 must be at least 1")
	case !cfg.Prove.Params.Scrypt.Valid():
		return nil, post.ErrScryptParams
	}
	node, err := newNode(&cfg)
	if err != nil {
		return nil, err
	}
	s := &Service{node: node}
	cfg.Prove.Scheduler = cmp.Or(cfg.Prove.Scheduler, postdata.NewScheduler(cfg.Prove.Threads))
	dirs := make(map[wire.NodeID]string)
	for _, dir := range cfg.Dirs {
		id, err := newIdentity(postdata.At(dir), cfg.Prove, log)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", dir, err)
		}
		if other, ok := dirs[id.meta.NodeID]; ok {
			return nil, fmt.Errorf("%s and %s have data of the same identity; use one of them", other, dir)
		}
		dirs[id.meta.NodeID] = dir
		s.identities = append(s.identities, id)
	}
	return s, nil
}

// Run serves until ctx ends or MaxRetries is reached. It returns when proofs have saved their work.
func (s *Service) Run(ctx context.Context) error {
	group, ctx := actor.NewGroup(ctx)
	for _, id := range s.identities {
		id.proving = group
		group.Go(func() error { return s.node.serve(ctx, id) })
	}
	return group.Wait()
}
