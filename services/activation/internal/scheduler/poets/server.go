package poets

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/smeshery/smeshery/internal/engine/poetclient"
	"github.com/smeshery/smeshery/internal/platform/dialer"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/shared"
)

// ErrPhaseShift means that the PoET's rounds begin at other times than the network requires (spec 03 §14.5).
var ErrPhaseShift = errors.New("PoET has another phase shift than this network")

// Config is the same for all PoETs.
type Config struct {
	// PhaseShift is the network's.
	PhaseShift time.Duration
	// RequestTimeout bounds all requests except registrations. It is required.
	RequestTimeout time.Duration
	// InfoTTL and PowParamsTTL are how long replies are cached.
	InfoTTL, PowParamsTTL time.Duration
	MaxRetries            int
	RetryDelay            time.Duration
	Certifier             poetclient.CertifierConfig
	// Registrations bounds how many are submitted to a PoET at a time.
	Registrations int64
	// PowWorkers bounds how many proofs of work are pows at a time, for all PoETs together.
	PowWorkers int64
	HTTP       *http.Client
}

// Certificates stores certificates by identity and certifier. Load returns false if there is none.
type Certificates interface {
	Load(ctx context.Context, id wire.NodeID, certifier []byte) (poet.SignedCertificate, bool, error)
	Save(ctx context.Context, id wire.NodeID, certifier []byte, c poet.SignedCertificate) error
	Drop(ctx context.Context, id wire.NodeID, certifier []byte) error
}

// Deps are the dependencies of Servers.
type Deps struct {
	Now func() time.Time
	// Store validates and stores a proof, like a fetched one.
	Store func(ctx context.Context, ref wire.PoetProofRef, encoded []byte) error
	// Downloaded is called after a proof was stored.
	Downloaded   func(address, round string, leaves uint64)
	Certificates Certificates
}

// Servers are the configured PoETs.
type Servers struct {
	list     []*Server
	byName   map[string]*Server
	names    []string
	powSlots *semaphore.Weighted
}

// New returns the servers at the addresses; it sends no request.
func New(addresses []string, cfg Config, deps Deps) (*Servers, error) {
	all := &Servers{byName: make(map[string]*Server), powSlots: semaphore.NewWeighted(max(cfg.PowWorkers, 1))}
	if cfg.HTTP == nil {
		// All identities send requests to the same few hosts at the same time.
		transport := http.DefaultTransport.(*http.Transport).Clone()
		transport.MaxIdleConnsPerHost = int(max(cfg.Registrations, 1))
		// A request may take as long as the deadline of a registration, so a dead connection must end by itself.
		transport.DialContext = dialer.New().DialContext
		transport.HTTP2 = &http.HTTP2Config{SendPingTimeout: 10 * time.Second, PingTimeout: 10 * time.Second}
		cfg.HTTP = &http.Client{Transport: transport}
	}
	cfg.Certifier.HTTP, cfg.Certifier.Now = cfg.HTTP, deps.Now
	for _, address := range addresses {
		client, err := poetclient.New(poetclient.Config{
			Address: address, MaxRetries: cfg.MaxRetries, RetryDelay: cfg.RetryDelay, HTTP: cfg.HTTP,
		})
		if err != nil {
			return nil, err
		}
		if all.byName[client.Address()] != nil {
			return nil, fmt.Errorf("poet %s is configured twice", client.Address())
		}
		s := &Server{
			cfg: cfg, deps: deps, client: client, powSlots: all.powSlots,
			slots:  semaphore.NewWeighted(max(cfg.Registrations, 1)),
			rounds: make(map[string]*shared.Value[*Round]),
			pows:   make(map[wire.NodeID]powSearch),
		}
		all.list = append(all.list, s)
		all.names = append(all.names, client.Address())
		all.byName[client.Address()] = s
	}
	return all, nil
}

// Names returns the normalised addresses, in the configured order.
func (s *Servers) Names() []string { return s.names }

// All returns the servers.
func (s *Servers) All() []*Server { return s.list }

// Server returns the server with a normalised address, or nil.
func (s *Servers) Server(name string) *Server { return s.byName[name] }

// Server is one PoET. It is safe for concurrent use.
type Server struct {
	cfg      Config
	deps     Deps
	client   *poetclient.Client
	slots    *semaphore.Weighted
	powSlots *semaphore.Weighted

	info shared.Value[rest.Info]
	pow  shared.Value[poet.PowParams]

	mu     sync.Mutex
	rounds map[string]*shared.Value[*Round]
	order  []string // of rounds, oldest first
	pows   map[wire.NodeID]powSearch
}

// Name returns the normalised address.
func (s *Server) Name() string { return s.client.Address() }

// Info returns the server's description, cached for InfoTTL.
func (s *Server) Info(ctx context.Context) (rest.Info, error) {
	return cached(ctx, s, &s.info, s.cfg.InfoTTL, s.client.Info)
}

func (s *Server) powParams(ctx context.Context) (poet.PowParams, error) {
	return cached(ctx, s, &s.pow, s.cfg.PowParamsTTL, s.client.PowParams)
}

// cached returns a value of the server, and requests it if it is older than ttl.
func cached[T any](
	ctx context.Context, s *Server, v *shared.Value[T], ttl time.Duration, request func(context.Context) (T, error),
) (T, error) {
	return v.Get(ctx, s.deps.Now, ttl, func(ctx context.Context) (T, error) {
		ctx, cancel := context.WithTimeout(ctx, s.cfg.RequestTimeout)
		defer cancel()
		return request(ctx)
	})
}
