package poets

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/smeshery/smeshery/internal/engine/poetclient"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Registration is what an identity submits to a PoET.
type Registration struct {
	Node      wire.NodeID
	Challenge wire.Hash32
	// Prefix is the network's genesis ID. Signature covers it, the domain and the challenge.
	Prefix    []byte
	Signature wire.EdSignature
	// Deadline is when the round's proof becomes useless.
	Deadline time.Time
	// CertifyRequest returns the PoST proof for certifiers, or an error if there is none yet.
	CertifyRequest func(context.Context) (*rest.CertifyRequest, error)
}

// Registered is an accepted registration; the round ends at End.
type Registered struct {
	Round string
	End   time.Time
}

// Register submits the registration to the open round and retries until ctx ends (spec 03 §14.7). A
// repeat for the same challenge is accepted.
func (s *Server) Register(ctx context.Context, r *Registration) (Registered, error) {
	if err := s.slots.Acquire(ctx, 1); err != nil {
		return Registered{}, err
	}
	defer s.slots.Release(1)
	info, err := s.Info(ctx)
	if err != nil {
		return Registered{}, fmt.Errorf("poet %s: info: %w", s.Name(), err)
	}
	if info.PhaseShift != s.cfg.PhaseShift {
		s.info.invalidate() // so that a corrected server is used at once
		return Registered{}, fmt.Errorf("poet %s: %w: %v instead of %v", s.Name(), ErrPhaseShift, info.PhaseShift, s.cfg.PhaseShift)
	}
	for again := false; ; again = true {
		request, err := s.authorized(ctx, r, &info)
		if err != nil {
			return Registered{}, fmt.Errorf("poet %s: %w", s.Name(), err)
		}
		got, err := s.client.Submit(ctx, request)
		switch {
		case err == nil:
			return Registered{Round: got.RoundID, End: s.deps.Now().Add(got.Remaining)}, nil
		case errors.Is(err, rest.ErrUnauthorized) && !again:
			// The certificate has expired, or the challenge for proofs of work has changed.
			s.pow.invalidate()
			if err := s.dropCertificate(ctx, r.Node, &info); err != nil {
				return Registered{}, err
			}
		default:
			return Registered{}, fmt.Errorf("poet %s: submit: %w", s.Name(), err)
		}
	}
}

func (s *Server) authorized(ctx context.Context, r *Registration, info *rest.Info) (*rest.SubmitRequest, error) {
	deadline := r.Deadline
	request := &rest.SubmitRequest{
		Prefix: rest.SigningPrefix(r.Prefix), Challenge: r.Challenge[:], Pubkey: r.Node[:],
		Signature: r.Signature[:], Deadline: &deadline,
	}
	if c, err := s.certificate(ctx, r.Node, r.CertifyRequest, info); err == nil {
		request.Certificate = &c
		return request, nil
	} else if ctx.Err() != nil {
		return nil, err
	}
	params, err := s.powParams(ctx)
	if err != nil {
		return nil, fmt.Errorf("pow params: %w", err)
	}
	request.Pow = params
	request.Nonce, err = s.solve(ctx, params, r)
	return request, err
}

// solvedPow is an identity's last proof of work: a registration that failed is retried with it.
type solvedPow struct {
	params    poet.PowParams
	challenge wire.Hash32
	nonce     uint64
}

// powStep is how many nonces are tried between checks of the context.
const powStep = 1 << 16

func (s *Server) solve(ctx context.Context, params poet.PowParams, r *Registration) (uint64, error) {
	s.mu.Lock()
	last := s.solved[r.Node]
	s.mu.Unlock()
	if last.challenge == r.Challenge && last.params.Equal(params) {
		return last.nonce, nil
	}
	if err := s.powSlots.Acquire(ctx, 1); err != nil {
		return 0, err
	}
	defer s.powSlots.Release(1)
	for first := uint64(0); ctx.Err() == nil; first += powStep {
		if nonce, found := poet.SolvePow(params, r.Node[:], r.Challenge[:], first, powStep); found {
			s.mu.Lock()
			s.solved[r.Node] = solvedPow{params, r.Challenge, nonce}
			s.mu.Unlock()
			return nonce, nil
		}
	}
	return 0, context.Cause(ctx)
}

// ErrNoCertifier means that registrations at this PoET need a proof of work.
var ErrNoCertifier = errors.New("PoET has no certifier")

// Certify gets and stores a certificate if the PoET has a certifier (spec 04 §5.4).
func (s *Server) Certify(ctx context.Context, id wire.NodeID, makeRequest func(context.Context) (*rest.CertifyRequest, error)) error {
	info, err := s.Info(ctx)
	if err == nil {
		_, err = s.certificate(ctx, id, makeRequest, &info)
	}
	if err != nil {
		return fmt.Errorf("poet %s: certify: %w", s.Name(), err)
	}
	return nil
}

type certificateKey struct {
	id        wire.NodeID
	certifier string
}

func (s *Server) certificate(ctx context.Context, id wire.NodeID, makeRequest func(context.Context) (*rest.CertifyRequest, error), info *rest.Info) (poet.SignedCertificate, error) {
	at := info.Certifier
	if at == nil || at.URL == "" || makeRequest == nil {
		return poet.SignedCertificate{}, ErrNoCertifier
	}
	key := certificateKey{id, string(at.Pubkey)}
	s.mu.Lock()
	one := s.certify[key]
	if one == nil {
		one = new(cached[poet.SignedCertificate])
		s.certify[key] = one
	}
	s.mu.Unlock()
	// One request at a time for an identity; certificates are stored in the table.
	return one.get(ctx, s.cachePolicy(0), func(ctx context.Context) (poet.SignedCertificate, error) {
		if c, ok, err := s.deps.Certificates.Load(ctx, id, at.Pubkey); ok || err != nil {
			return c, err
		}
		request, err := makeRequest(ctx)
		if err != nil {
			return poet.SignedCertificate{}, err
		}
		c, err := poetclient.Certify(ctx, s.cfg.Certifier, *at, request)
		if err != nil {
			return c, err
		}
		return c, s.deps.Certificates.Save(ctx, id, at.Pubkey, c)
	})
}

func (s *Server) dropCertificate(ctx context.Context, id wire.NodeID, info *rest.Info) error {
	if info.Certifier == nil || info.Certifier.URL == "" {
		return nil
	}
	return s.deps.Certificates.Drop(ctx, id, info.Certifier.Pubkey)
}

// Jitter returns a random delay between two bounds.
func Jitter(low, high time.Duration) time.Duration {
	if high <= low {
		return low
	}
	return low + rand.N(high-low)
}
