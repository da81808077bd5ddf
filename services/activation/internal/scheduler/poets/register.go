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

// Attempt is the registration of one identity at one PoET. It retains the certificate and the proof
// of work from one try to the next. It is not safe for concurrent use.
type Attempt struct {
	server *Server
	r      *Registration

	search      powSearch
	certifier   []byte
	certificate *poet.SignedCertificate
	// refused is set once the PoET has refused a certificate of the certifier.
	refused bool
}

// Attempt returns an attempt; it sends no request.
func (s *Server) Attempt(r *Registration) *Attempt { return &Attempt{server: s, r: r} }

// Try submits the registration to the open round (spec 03 §14.7). It retries transient errors until
// ctx ends. A PoET accepts a repeat.
func (a *Attempt) Try(ctx context.Context) (Registered, error) {
	s := a.server
	info, err := s.Info(ctx)
	if err != nil {
		return Registered{}, err
	}
	got, err := a.authorize(ctx, info.Certifier)
	if err == nil {
		err = s.acceptRound(a.r.Publish, got.RoundID)
	}
	if err != nil {
		return Registered{}, err
	}
	return Registered{Round: got.RoundID, End: s.deps.Now().Add(got.Remaining), Key: info.ServicePubkey}, nil
}

// authorize submits with the stored certificate. Without one that the PoET accepts, it tries a new certificate
// and a proof of work side by side: the certifier may hang, and the proof of work may take too long.
func (a *Attempt) authorize(ctx context.Context, at *rest.CertifierInfo) (rest.Registered, error) {
	if at == nil {
		return a.withPow(ctx)
	}
	if !bytes.Equal(a.certifier, at.Pubkey) {
		a.certifier, a.certificate, a.refused = at.Pubkey, a.server.stored(ctx, a.r.Node, at), false
	}
	if a.certificate != nil && !a.refused {
		got, err := a.withCertificate(ctx, at)
		if !errors.Is(err, rest.ErrUnauthorized) {
			return got, err
		}
		// The row stays until there is a new certificate: other PoETs may accept the old one.
		a.certificate = nil
		a.refused = true
	}
	return shared.First(ctx, a.withPow, func(ctx context.Context) (rest.Registered, error) {
		return a.withCertificate(ctx, at)
	})
}

func (a *Attempt) withCertificate(ctx context.Context, at *rest.CertifierInfo) (_ rest.Registered, err error) {
	if a.certificate == nil {
		if a.certificate, err = a.server.certify(ctx, a.r.Node, a.r.CertifyRequest, at); a.certificate == nil {
			return rest.Registered{}, err
		}
	}
	return a.submit(ctx, rest.SubmitRequest{Certificate: a.certificate})
}

func (a *Attempt) withPow(ctx context.Context) (rest.Registered, error) {
	s := a.server
	for again := false; ; again = true {
		params, err := s.powParams(ctx)
		if err != nil {
			return rest.Registered{}, err
		}
		if !a.search.params.Equal(params) {
			a.search = powSearch{params: params}
		}
		if err := s.solver.solve(ctx, &a.search, a.r); err != nil {
			return rest.Registered{}, err
		}
		got, err := a.submit(ctx, rest.SubmitRequest{Pow: params, Nonce: a.search.nonce})
		if again || !errors.Is(err, rest.ErrInvalidRequest) && !errors.Is(err, rest.ErrUnauthorized) {
			return got, err
		}
		s.pow.Invalidate() // the challenge for proofs of work may have changed (spec 03 §8.3)
	}
}

// submit completes a request that has its authorization.
func (a *Attempt) submit(ctx context.Context, request rest.SubmitRequest) (rest.Registered, error) {
	r := a.r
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

// acceptRound validates the round of a reply.
func (s *Server) acceptRound(publish wire.EpochID, round string) error {
	if !roundName.MatchString(round) {
		return fmt.Errorf("%w: round %.40q", rest.ErrMalformed, round)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch known := s.accepted[publish]; {
	case slices.Contains(known, round):
	case len(known) >= maxRounds:
		return fmt.Errorf("%w: round %q, after %q for the same epoch", rest.ErrMalformed, round, known)
	default:
		maps.DeleteFunc(s.accepted, func(e wire.EpochID, _ []string) bool { return e < publish })
		s.accepted[publish] = append(known, round)
	}
	return nil
}
