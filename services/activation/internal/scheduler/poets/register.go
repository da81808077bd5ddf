package poets

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/shared"
)

// Registration is what an identity submits to a PoET.
type Registration struct {
	Node      wire.NodeID
	Publish   wire.EpochID
	Challenge wire.Hash32
	// Prefix is the network's genesis ID. Signature covers it, the domain and the challenge.
	Prefix    []byte
	Signature wire.EdSignature
	// Deadline is when the round's proof becomes useless.
	Deadline       time.Time
	CertifyRequest CertifyRequest
}

// Registered is an accepted registration. The PoET claims that the round ends at End, and that Key
// is its public key, which may be nil.
type Registered struct {
	Round string
	End   time.Time
	Key   []byte
}

// Attempt is the registration of one identity at one PoET. It keeps the certificate and the proof
// of work from one try to the next. It is not safe for concurrent use.
type Attempt struct {
	server       *Server
	registration *Registration

	search      powSearch
	certifier   []byte
	certificate *poet.SignedCertificate
	// refused is set once the PoET has refused a certificate of the certifier.
	refused bool
}

// Attempt returns an attempt; it sends no request.
func (s *Server) Attempt(r *Registration) *Attempt { return &Attempt{server: s, registration: r} }

// Try submits the registration to the open round (spec 03 §14.7). It retries transient errors until
// ctx ends. A PoET accepts a repeat.
func (a *Attempt) Try(ctx context.Context) (Registered, error) {
	s := a.server
	info, err := s.Info(ctx)
	if err != nil {
		return Registered{}, err
	}
	got, err := a.submitAuthorized(ctx, info.Certifier)
	if err == nil {
		err = s.acceptRound(a.registration.Publish, got.RoundID)
	}
	if err != nil {
		return Registered{}, err
	}
	return Registered{Round: got.RoundID, End: s.deps.Now().Add(got.Remaining), Key: info.ServicePubkey}, nil
}

// submitAuthorized submits with the stored certificate. Without one that the PoET accepts, it tries a new certificate
// and a proof of work side by side: the certifier may hang, and the proof of work may take too long.
func (a *Attempt) submitAuthorized(ctx context.Context, certifier *rest.CertifierInfo) (rest.Registered, error) {
	if certifier == nil {
		return a.submitWithPow(ctx)
	}
	if !bytes.Equal(a.certifier, certifier.Pubkey) {
		// This is the first try, or the PoET has changed its certifier.
		a.certifier = certifier.Pubkey
		a.certificate = a.server.storedCertificate(ctx, a.registration.Node, certifier)
		a.refused = false
	}
	if a.certificate != nil && !a.refused {
		got, err := a.submitWithCertificate(ctx, certifier)
		if !errors.Is(err, rest.ErrUnauthorized) {
			return got, err
		}
		// The row stays until there is a new certificate: other PoETs may accept the old one.
		a.certificate = nil
		a.refused = true
	}
	return shared.First(ctx, a.submitWithPow, func(ctx context.Context) (rest.Registered, error) {
		return a.submitWithCertificate(ctx, certifier)
	})
}

func (a *Attempt) submitWithCertificate(ctx context.Context, at *rest.CertifierInfo) (_ rest.Registered, err error) {
	if a.certificate == nil {
		a.certificate, err = a.server.certify(ctx, a.registration.Node, a.registration.CertifyRequest, at)
		if a.certificate == nil { // a certificate that could not be stored is still good for this registration
			return rest.Registered{}, err
		}
	}
	return a.submit(ctx, rest.SubmitRequest{Certificate: a.certificate})
}

// submitWithPow solves a proof of work, and submits with it. If the PoET rejects that, it tries once with fresh
// parameters.
func (a *Attempt) submitWithPow(ctx context.Context) (rest.Registered, error) {
	server := a.server
	for isRetry := false; ; isRetry = true {
		params, err := server.powParams(ctx)
		if err != nil {
			return rest.Registered{}, err
		}
		if !a.search.params.Equal(params) {
			a.search = powSearch{params: params}
		}
		got, err := a.solveAndSubmit(ctx)
		rejected := errors.Is(err, rest.ErrInvalidRequest) || errors.Is(err, rest.ErrUnauthorized)
		if !rejected || isRetry {
			return got, err
		}
		server.pow.Invalidate() // the challenge for proofs of work may have changed (spec 03 §8.3)
	}
}

// solveAndSubmit submits with ever better proofs of work, for as long as the PoET asks for more (spec 10 §11).
func (a *Attempt) solveAndSubmit(ctx context.Context) (rest.Registered, error) {
	for {
		if err := a.server.solver.solve(ctx, &a.search, a.registration); err != nil {
			return rest.Registered{}, err
		}
		got, err := a.submit(ctx, rest.SubmitRequest{Pow: a.search.params, Nonce: a.search.nonce})
		if !errors.Is(err, rest.ErrMoreWork) {
			return got, err
		}
		a.search.raise(a.registration)
	}
}

// submit completes a request that has its authorization.
func (a *Attempt) submit(ctx context.Context, request rest.SubmitRequest) (rest.Registered, error) {
	r := a.registration
	request.Prefix = rest.SigningPrefix(r.Prefix)
	request.Challenge = r.Challenge[:]
	request.Pubkey = r.Node[:]
	request.Signature = r.Signature[:]
	request.Deadline = &r.Deadline
	got, err := a.server.client.Submit(ctx, &request)
	if err != nil {
		return got, fmt.Errorf("submit: %w", err)
	}
	return got, nil
}

// roundName matches what fits into a proof message, a URL and a row. Real rounds have decimal numbers.
var roundName = regexp.MustCompile(`^[0-9A-Za-z_-]{1,32}$`)

// maxRounds bounds the rounds that a PoET may name for an epoch, because each is downloaded and cached. An
// honest PoET names one.
const maxRounds = 2

// acceptRound fails if the round in a reply has a malformed name, or if the PoET has named too many for the epoch.
func (s *Server) acceptRound(publish wire.EpochID, round string) error {
	if !roundName.MatchString(round) {
		return fmt.Errorf("%w: round %.40q", rest.ErrMalformed, round)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch known := s.accepted[publish]; {
	case slices.Contains(known, round): // it was accepted before
	case len(known) >= maxRounds:
		return fmt.Errorf("%w: round %q, after %q for the same epoch", rest.ErrMalformed, round, known)
	default:
		maps.DeleteFunc(s.accepted, func(e wire.EpochID, _ []string) bool { return e < publish })
		s.accepted[publish] = append(known, round)
	}
	return nil
}
