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
		s.info.Invalidate() // so that a corrected server is used at once
		return Registered{}, fmt.Errorf("poet %s: %w: %v instead of %v", s.Name(), ErrPhaseShift, info.PhaseShift,
			s.cfg.PhaseShift)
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
			s.pow.Invalidate()
			if err := s.dropCertificate(ctx, r.Node, &info); err != nil {
				return Registered{}, err
			}
		case errors.Is(err, rest.ErrInvalidRequest) && request.Certificate == nil && !again:
			s.pow.Invalidate() // the challenge for proofs of work may have changed (spec 03 §8.3)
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

// powSearch is how far an identity's last proof of work has come: nonce is the solution, or the next
// one to try. A registration that is retried resumes there.
type powSearch struct {
	params    poet.PowParams
	challenge wire.Hash32
	nonce     uint64
	solved    bool
}

// powStep is how many nonces are tried between checks of the context.
const powStep = 1 << 16

func (s *Server) solve(ctx context.Context, params poet.PowParams, r *Registration) (uint64, error) {
	s.mu.Lock()
	search := s.pows[r.Node]
	s.mu.Unlock()
	if search.challenge != r.Challenge || !search.params.Equal(params) {
		search = powSearch{params: params, challenge: r.Challenge}
	}
	if search.solved {
		return search.nonce, nil
	}
	if err := s.powSlots.Acquire(ctx, 1); err != nil {
		return 0, err
	}
	defer s.powSlots.Release(1)
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.pows[r.Node] = search
	}()
	for ; ctx.Err() == nil; search.nonce += powStep {
		if nonce, found := poet.SolvePow(params, r.Node[:], r.Challenge[:], search.nonce, powStep); found {
			search.nonce, search.solved = nonce, true
			return nonce, nil
		}
	}
	return 0, context.Cause(ctx)
}

// ErrNoCertifier means that registrations at this PoET need a proof of work.
var ErrNoCertifier = errors.New("PoET has no certifier")

// Certify gets and stores a certificate if the PoET has a certifier (spec 04 §5.4).
func (s *Server) Certify(
	ctx context.Context, id wire.NodeID, makeRequest func(context.Context) (*rest.CertifyRequest, error),
) error {
	info, err := s.Info(ctx)
	if err == nil {
		_, err = s.certificate(ctx, id, makeRequest, &info)
	}
	if err != nil {
		return fmt.Errorf("poet %s: certify: %w", s.Name(), err)
	}
	return nil
}

func (s *Server) certificate(
	ctx context.Context, id wire.NodeID, makeRequest func(context.Context) (*rest.CertifyRequest, error),
	info *rest.Info,
) (poet.SignedCertificate, error) {
	at := info.Certifier
	if at == nil || at.URL == "" || makeRequest == nil {
		return poet.SignedCertificate{}, ErrNoCertifier
	}
	ctx, cancel := context.WithTimeout(ctx, s.cfg.RequestTimeout)
	defer cancel()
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
