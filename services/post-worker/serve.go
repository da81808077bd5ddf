package postworker

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"net"
	"strconv"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/transfer"
)

// permitLifetime is how long the node's permission for a copy is used. Small files would each need a request.
const permitLifetime = 10 * time.Second

var (
	errNoSuchCopy   = errors.New("this worker does not have that copy now")
	errManyRequests = errors.New("too many copies were requested")
)

// serveLabels opens the listener for other workers, which runs in a group. It returns a function for its addresses,
// because those of a machine change.
func (s *Service) serveLabels(ctx context.Context, in *actor.Group) (func() []string, error) {
	if s.cfg.CopyListener == "" || !s.cfg.mayHaveDisks() {
		return func() []string { return nil }, nil
	}
	server, err := s.listenForCopies(ctx)
	if err != nil {
		return nil, fmt.Errorf("--copy-listener: %w", err)
	}
	in.Go(func() error { return server.Run(ctx) })
	return func() []string {
		addresses := s.cfg.CopyAddresses
		if len(addresses) == 0 {
			addresses = server.Addresses()
		}
		return addresses[:min(len(addresses), contract.MaxLabelAddresses)]
	}, nil
}

// listenForCopies prefers the same port at each start if any port will do. The node can then probe a worker that
// cannot tell it a new address.
func (s *Service) listenForCopies(ctx context.Context) (*transfer.Server, error) {
	cfg := transfer.ServerConfig{
		Address: s.cfg.CopyListener, Worker: s.cfg.Place, CertDir: s.cfg.CertDir,
		Open: s.openForReader, Failure: s.whyUnreported, Log: s.deps.Log,
	}
	if host, port, _ := net.SplitHostPort(cfg.Address); port == "0" {
		preferred := cfg
		preferred.Address = net.JoinHostPort(host, s.cfg.preferredPort())
		if server, err := transfer.Listen(ctx, preferred); err == nil {
			return server, nil
		}
	}
	return transfer.Listen(ctx, cfg)
}

// preferredPort differs among the workers of a machine. It is above the ports that Linux gives to connections.
func (c *Config) preferredPort() string {
	const first, count = 61000, 4000
	hash := crc32.ChecksumIEEE([]byte(c.Place + c.StateDir))
	return strconv.Itoa(first + int(hash%count))
}

// openForReader implements transfer.Opener.
func (s *Service) openForReader(ctx context.Context, key string, wanted transfer.Copy) (postdata.Supplier, error) {
	own := s.findCopy(ctx, wanted)
	if own == nil {
		return nil, errNoSuchCopy
	}
	request := contract.CopyPermitRequest{
		Disk: own.disk.offeredSecret(), Node: wanted.Node, Dir: wanted.Dir, ReaderKey: key,
	}
	if s.permits.has(request) {
		return own, nil
	}
	if !s.permits.requests.Allow() {
		return nil, errManyRequests
	}
	permit, err := s.deps.Queue.PermitCopy(ctx, s.worker, request)
	if err != nil {
		return nil, err
	}
	own.disk.limitCopies(permit.Rate)
	s.permits.add(request)
	return own, nil
}

// permits has the requests that the node has granted recently.
type permits struct {
	// requests keeps readers from using up the worker's share of the node.
	requests *rate.Limiter

	mu      sync.Mutex
	granted map[contract.CopyPermitRequest]time.Time
}

func newPermits() *permits {
	const perSecond, burst = 20, 100
	return &permits{
		requests: rate.NewLimiter(perSecond, burst), granted: make(map[contract.CopyPermitRequest]time.Time),
	}
}

func (p *permits) has(request contract.CopyPermitRequest) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return time.Since(p.granted[request]) < permitLifetime
}

func (p *permits) add(request contract.CopyPermitRequest) {
	p.mu.Lock()
	defer p.mu.Unlock()
	maps.DeleteFunc(p.granted, func(_ contract.CopyPermitRequest, at time.Time) bool {
		return time.Since(at) >= permitLifetime
	})
	p.granted[request] = time.Now()
}
