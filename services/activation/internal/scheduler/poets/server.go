package poets

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/poet/poetclient"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/shared"
)

// MaxTry bounds each try to register, and each pause between two tries. So a PoET that is reachable for
// a minute gets the registrations, whatever happened to the requests before.
const MaxTry = 20 * time.Second

// errorTTL is how long the failure of a request for all identities is their result.
const errorTTL = time.Second

// Config is the same for all PoETs.
type Config struct {
	// RequestTimeout bounds all requests except registrations. It is required.
	RequestTimeout time.Duration
	settings.PoetClient
	Certifier settings.CertifierClient
	// Registrations bounds how many are sent to a PoET at a time.
	Registrations int
	// PowWorkers bounds how many proofs of work are solved at a time, for all PoETs together.
	PowWorkers int64
	// Transport replaces the connections; optional.
	Transport http.RoundTripper
}

// Deps are the dependencies of Servers.
type Deps struct {
	Now func() time.Time
	Log *slog.Logger
	// Store stores a proof, like a fetched one.
	Store func(ctx context.Context, ref wire.PoetProofRef, encoded []byte) error
	// Downloaded is called after a proof was stored.
	Downloaded   func(address, round string, leaves uint64)
	Certificates Certificates
}

// Server is one PoET. It is safe for concurrent use.
type Server struct {
	cfg  Config
	deps Deps
	name string
	// schedule is the one that the PoET is configured in; zero if there is none.
	schedule schedule.Schedule
	client   *poetclient.Client
	solver   solver

	info shared.Value[rest.Info]
	pow  shared.Value[poet.PowParams]

	mu     sync.Mutex
	rounds map[roundKey]*shared.Value[*Round]
	// accepted has the rounds that registrations were accepted for, by publish epoch.
	accepted map[wire.EpochID][]string
	failures failures
	// mismatch is how the last description differed from the schedule.
	mismatch error
}

// Name returns the normalised address.
func (s *Server) Name() string { return s.name }

// Info returns the server's description, cached for InfoTTL. It fails if the server has another phase shift than its
// schedule. A malformed key or certifier is left out.
func (s *Server) Info(ctx context.Context) (rest.Info, error) {
	return s.info.Get(ctx, s.deps.Now, s.cfg.InfoTTL, func(ctx context.Context) (rest.Info, error) {
		ctx, cancel := context.WithTimeout(ctx, min(s.cfg.RequestTimeout, MaxTry))
		defer cancel()
		info, err := s.client.Info(ctx)
		if err != nil {
			return info, fmt.Errorf("info: %w", err)
		}
		if err := s.compareWithSchedule(&info); errors.Is(err, ErrPhaseShift) {
			return info, err
		}
		if len(info.ServicePubkey) != ed25519.PublicKeySize {
			info.ServicePubkey = nil
		}
		certifier := info.Certifier
		wellFormed := certifier != nil && certifier.URL != "" && len(certifier.Pubkey) == ed25519.PublicKeySize
		if !wellFormed {
			info.Certifier = nil
		}
		return info, nil
	})
}

// Jitter returns a random delay between two bounds.
func Jitter(low, high time.Duration) time.Duration {
	if high <= low {
		return low
	}
	return low + rand.N(high-low)
}
