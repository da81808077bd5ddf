package poetclient

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/platform/dialer"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

// Limits of replies.
const (
	// maxProof has room for rest.MaxMembers members.
	maxProof = 64 << 20
	// maxReply is for all other replies, which have some hundred bytes.
	maxReply     = 4 << 10
	maxHeader    = 16 << 10
	maxRedirects = 3
)

// StatusError is a reply with another status than 200.
type StatusError struct {
	Status int
	Body   []byte
}

func (e *StatusError) Error() string { return fmt.Sprintf("status %d: %.200q", e.Status, e.Body) }

// statusOf returns 0 if there was no reply.
func statusOf(err error) int {
	if status := (*StatusError)(nil); errors.As(err, &status) {
		return status.Status
	}
	return 0
}

// newTransport returns the connections of one PoET and its certifier.
func newTransport(requests int) *http.Transport {
	t := http.DefaultTransport.(*http.Transport).Clone()
	t.MaxIdleConnsPerHost, t.MaxIdleConns, t.MaxResponseHeaderBytes = requests, 2*requests, maxHeader
	// A download may take minutes, so a dead connection must end by itself.
	t.DialContext = dialer.New().DialContext
	t.HTTP2 = &http.HTTP2Config{SendPingTimeout: 10 * time.Second, PingTimeout: 10 * time.Second}
	return t
}

// ErrRedirect means that a server redirected too often, or to another server.
var ErrRedirect = errors.New("redirect refused; configure the final address")

// checkRedirect allows other paths and an upgrade to TLS. With redirects to another PoET, a server
// could use up this node's rate limit there.
func checkRedirect(next *http.Request, via []*http.Request) error {
	from, to := via[len(via)-1].URL, next.URL
	upgrade := from.Scheme == "http" && to.Scheme == "https" && to.Hostname() == from.Hostname()
	if len(via) > maxRedirects || to.Host != from.Host && !upgrade {
		return ErrRedirect
	}
	return nil
}

// isPermanent reports whether a retry is useless, for errors other than a status.
func isPermanent(err error) bool {
	var certificate *tls.CertificateVerificationError
	var authority x509.UnknownAuthorityError
	return errors.Is(err, rest.ErrMalformed) || errors.Is(err, ErrRedirect) ||
		errors.As(err, &certificate) || errors.As(err, &authority) ||
		statusOf(err) == 0 && (strings.Contains(err.Error(), "unsupported protocol scheme") ||
			strings.Contains(err.Error(), "invalid header"))
}

// request is what is sent, with the share and the limit that apply to it.
type request struct {
	method, target string
	body           []byte
	gate           *gate
	limit          int64
}

// exchange sends a request once. It parses the reply in the request's slot, which thus also bounds memory.
func exchange[T any](ctx context.Context, c *Client, r *request, parse func([]byte) (T, error)) (value T, err error) {
	err = r.gate.do(ctx, func() error {
		reply, err := c.send(ctx, r)
		if err != nil {
			return err
		}
		if value, err = parse(reply); err != nil {
			return fmt.Errorf("%w: %w", rest.ErrMalformed, err)
		}
		return nil
	})
	return value, err
}

func (c *Client) send(ctx context.Context, r *request) ([]byte, error) {
	out, err := http.NewRequestWithContext(ctx, r.method, r.target, bytes.NewReader(r.body))
	if err != nil {
		return nil, err
	}
	out.Header.Set("Content-Type", "application/json")
	response, err := c.http.Do(out)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(io.LimitReader(response.Body, maxReply)) // the status is the reply
		return nil, &StatusError{Status: response.StatusCode, Body: text}
	}
	reply, err := io.ReadAll(io.LimitReader(response.Body, r.limit+1))
	if int64(len(reply)) > r.limit {
		return nil, fmt.Errorf("%w: more than %d bytes", rest.ErrMalformed, r.limit)
	}
	return reply, err
}
