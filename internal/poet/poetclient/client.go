package poetclient

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

// Config configures a Client.
type Config struct {
	// Address is the server's URL; http is assumed without a scheme.
	Address string
	// MaxRetries limits the retries of all requests except registrations.
	MaxRetries int
	// RetryDelay is the initial backoff (spec 03 §14.2).
	RetryDelay time.Duration
	// Requests bounds the registrations that are sent at a time, and as many requests to the certifier.
	Requests  int
	Certifier settings.CertifierClient
	// Now returns the time for validating certificates.
	Now func() time.Time
	// Transport replaces the client's own connections; optional.
	Transport http.RoundTripper
}

// Client sends requests to one PoET and its certifier. It is safe for concurrent use. Errors of its methods
// wrap one of package rest, or the context's error, and the *StatusError of the last reply.
type Client struct {
	cfg  Config
	base *url.URL
	http *http.Client
	// gates are by operation, so that thousands of registrations do not delay the parameters that they need.
	gates     map[rest.Operation]*gate
	certifier *gate
}

// New returns a client. It fails if the address is not a URL.
func New(cfg Config) (*Client, error) {
	if !strings.Contains(cfg.Address, "://") {
		cfg.Address = "http://" + cfg.Address
	}
	base, err := url.Parse(cfg.Address)
	if err != nil {
		return nil, fmt.Errorf("poet address: %w", err)
	}
	if cfg.Transport == nil {
		cfg.Transport = newTransport(cfg.Requests)
	}
	return &Client{
		cfg: cfg, base: base, http: &http.Client{Transport: cfg.Transport, CheckRedirect: checkRedirect},
		gates: map[rest.Operation]*gate{
			rest.OpInfo: newGate(1), rest.OpPowParams: newGate(1), rest.OpProof: newGate(1),
			rest.OpSubmit: newGate(cfg.Requests),
		},
		certifier: newGate(cfg.Requests),
	}, nil
}

// Address returns the normalised URL.
func (c *Client) Address() string { return c.base.String() }

// Info requests the server's configuration.
func (c *Client) Info(ctx context.Context) (rest.Info, error) {
	return call(ctx, c, rest.OpInfo, "info", []byte("{}"), small(rest.ParseInfo))
}

// PowParams requests the current parameters of the proof of work.
func (c *Client) PowParams(ctx context.Context) (poet.PowParams, error) {
	return call(ctx, c, rest.OpPowParams, "pow_params", []byte("{}"), small(rest.ParsePowParams))
}

// Proof requests the proof of a round, and retries while it is not available. A round has millions of members, so that
// they are not returned: each response calls begin, and passes them to its result.
func (c *Client) Proof(ctx context.Context, round string, begin func() func(poet.Node)) (rest.Proof, error) {
	read := func(body io.Reader) (rest.Proof, error) {
		return rest.ReadProof(&limited{body, rest.MaxProofBytes}, begin())
	}
	return call(ctx, c, rest.OpProof, "proofs/"+url.PathEscape(round), []byte("{}"), read)
}

// Submit registers a challenge, and retries until the context ends. A flooded PoET may reply with rest.ErrMoreWork.
func (c *Client) Submit(ctx context.Context, request *rest.SubmitRequest) (rest.Registered, error) {
	registered, err := call(ctx, c, rest.OpSubmit, "submit", request.Body(), small(rest.ParseRegistered))
	if status, ok := errors.AsType[*StatusError](err); ok && rest.CodeOf(status.Body) == rest.CodeOutOfRange {
		return registered, fmt.Errorf("%w: %w", rest.ErrMoreWork, status)
	}
	return registered, err
}

// call sends a request and retries it by the rules of its operation.
func call[T any](
	ctx context.Context, c *Client, op rest.Operation, path string, body []byte, parse func(io.Reader) (T, error),
) (T, error) {
	r := &request{http.MethodGet, c.base.JoinPath("v1", path).String(), body, c.gates[op]}
	if op == rest.OpSubmit {
		r.method = http.MethodPost
	}
	var failed error
	for retry := 1; ; retry++ {
		value, err := exchange(ctx, c, r, parse)
		switch status := statusOf(err); {
		case err == nil:
			return value, nil
		case ctx.Err() != nil:
			return value, ended(ctx, failed)
		case isPermanent(err):
			return value, err
		case !op.Retryable(status):
			return value, fmt.Errorf("%w: %w", rest.Outcome(status), err)
		case !op.Endless() && retry > c.cfg.MaxRetries:
			c.http.CloseIdleConnections() // they may lead to a server that no longer has the PoET's address
			return value, fmt.Errorf("%w after %d retries: %w", rest.ErrAborted, c.cfg.MaxRetries, err)
		}
		failed = err
		if actor.Sleep(ctx, op.Wait(retry, c.cfg.RetryDelay, rand.Float64())) != nil {
			return value, ended(ctx, failed)
		}
	}
}

// ended returns why ctx has ended, with the last failure before that, which is reported nowhere else.
func ended(ctx context.Context, failed error) error {
	if failed == nil {
		return context.Cause(ctx)
	}
	return fmt.Errorf("%w; last failure: %w", context.Cause(ctx), failed)
}
