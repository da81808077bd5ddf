package poetclient

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

// maxResponse limits the size of a response. The largest proof that a server can
// publish has less than 12 MB.
const maxResponse = 64 << 20

// Config configures a Client.
type Config struct {
	// Address is the server's URL; http is assumed without a scheme.
	Address string
	// MaxRetries limits the retries of all requests except registrations.
	MaxRetries int
	// RetryDelay is the initial backoff (spec 03 §14.2).
	RetryDelay time.Duration
	// HTTP is http.DefaultClient if nil.
	HTTP *http.Client
}

// Client sends requests to one PoET. It is safe for concurrent use. Errors of its methods wrap one
// of package rest, or are that of the context.
type Client struct {
	cfg  Config
	base *url.URL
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
	if cfg.HTTP == nil {
		cfg.HTTP = http.DefaultClient
	}
	return &Client{cfg: cfg, base: base}, nil
}

// Address returns the normalised URL, which identifies the PoET in a node.
func (c *Client) Address() string { return c.base.String() }

// Info requests the server's configuration.
func (c *Client) Info(ctx context.Context) (rest.Info, error) {
	return call(ctx, c, rest.OpInfo, "info", []byte("{}"), rest.ParseInfo)
}

// PowParams requests the current parameters of the proof of work.
func (c *Client) PowParams(ctx context.Context) (poet.PowParams, error) {
	return call(ctx, c, rest.OpPowParams, "pow_params", []byte("{}"), rest.ParsePowParams)
}

// Proof requests the proof of a round, and retries while it is not available.
func (c *Client) Proof(ctx context.Context, round string) (rest.Proof, error) {
	return call(ctx, c, rest.OpProof, "proofs/"+url.PathEscape(round), []byte("{}"), rest.ParseProof)
}

// Submit registers a challenge, and retries until the context ends.
func (c *Client) Submit(ctx context.Context, request *rest.SubmitRequest) (rest.Registered, error) {
	return call(ctx, c, rest.OpSubmit, "submit", request.Body(), rest.ParseRegistered)
}

func call[T any](
	ctx context.Context, c *Client, op rest.Operation, path string, body []byte, parse func([]byte) (T, error),
) (T, error) {
	var none T
	method := http.MethodGet
	if op == rest.OpSubmit {
		method = http.MethodPost
	}
	target := c.base.JoinPath("v1", path).String()
	reply, err := c.try(ctx, op, func() (int, []byte, error) {
		return exchange(ctx, c.cfg.HTTP, method, target, body)
	})
	if err != nil {
		return none, err
	}
	value, err := parse(reply)
	if err != nil {
		return none, fmt.Errorf("%w: %w", rest.ErrMalformed, err)
	}
	return value, nil
}

// try sends a request and retries it by the rules of its operation.
func (c *Client) try(ctx context.Context, op rest.Operation, request func() (int, []byte, error)) ([]byte, error) {
	var failed error
	for retry := 1; ; retry++ {
		status, body, err := request()
		switch {
		case ctx.Err() != nil:
			return nil, ended(ctx, failed)
		case err != nil && isPermanent(err):
			return nil, err
		case err == nil && !op.Retryable(status):
			return body, withResponse(rest.Outcome(status), status, body)
		case !op.Endless() && retry > c.cfg.MaxRetries:
			c.cfg.HTTP.CloseIdleConnections() // they may lead to a server that no longer has the PoET's address
			return nil, fmt.Errorf("%w after %d retries: status %d: %w", rest.ErrAborted, c.cfg.MaxRetries, status,
				orNone(err))
		}
		failed = fmt.Errorf("try %d had status %d: %w", retry, status, orNone(err))
		if actor.Sleep(ctx, op.Wait(retry, c.cfg.RetryDelay, rand.Float64())) != nil {
			return nil, ended(ctx, failed)
		}
	}
}

// ended returns why ctx has ended, with the last failure before that, which is reported nowhere else.
func ended(ctx context.Context, failed error) error {
	if failed == nil {
		return context.Cause(ctx)
	}
	return fmt.Errorf("%w; %w", context.Cause(ctx), failed)
}

var errNone = errors.New("server unavailable")

func orNone(err error) error {
	if err == nil {
		return errNone
	}
	return err
}

func withResponse(err error, status int, body []byte) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w: status %d: %.200q", err, status, body)
}

// isPermanent reports whether a retry is useless.
func isPermanent(err error) bool {
	var certificate *tls.CertificateVerificationError
	var authority x509.UnknownAuthorityError
	if errors.As(err, &certificate) || errors.As(err, &authority) {
		return true
	}
	for _, text := range []string{"unsupported protocol scheme", "stopped after", "invalid header"} {
		if strings.Contains(err.Error(), text) {
			return true
		}
	}
	return false
}

func exchange(ctx context.Context, client *http.Client, method, target string, body []byte) (int, []byte, error) {
	request, err := http.NewRequestWithContext(ctx, method, target, bytes.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := client.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer func() { _ = response.Body.Close() }()
	reply, err := io.ReadAll(io.LimitReader(response.Body, maxResponse))
	return response.StatusCode, reply, err
}
