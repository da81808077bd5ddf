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

	"github.com/smeshery/smeshery/internal/platform/dialer"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/errtext"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

// Limits of replies.
const (
	// maxReply is for all replies but proofs, which have some hundred bytes.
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

// ErrorClass implements errclass.Classified.
func (e *StatusError) ErrorClass() errclass.Class { return errclass.OfHTTP(e.Status) }

// statusOf returns 0 if there was no reply.
func statusOf(err error) int {
	if status := (*StatusError)(nil); errors.As(err, &status) {
		return status.Status
	}
	return 0
}

// newTransport returns the connections of one PoET and its certifier.
func newTransport(requests int) *dialer.Transport {
	return &dialer.Transport{Configure: func(t *http.Transport) {
		t.MaxIdleConnsPerHost = requests
		t.MaxIdleConns = 2 * requests
		t.MaxResponseHeaderBytes = maxHeader
	}}
}

// ErrRedirect means that a server redirected too often, or to another server.
var ErrRedirect = errors.New("redirect refused; configure the final address")

// checkRedirect allows other paths and an upgrade to TLS. With redirects to another PoET, a server
// could use up this node's rate limit there.
func checkRedirect(next *http.Request, via []*http.Request) error {
	from := via[len(via)-1].URL
	to := next.URL
	upgrade := from.Scheme == "http" && to.Scheme == "https" && to.Hostname() == from.Hostname()
	otherServer := to.Host != from.Host && !upgrade
	if len(via) > maxRedirects || otherServer {
		return ErrRedirect
	}
	return nil
}

// isPermanent reports whether a retry is useless, for errors other than a status.
func isPermanent(err error) bool {
	var certificate *tls.CertificateVerificationError
	var ca x509.UnknownAuthorityError
	switch {
	case errors.Is(err, rest.ErrMalformed), errors.Is(err, ErrRedirect):
		return true
	case errors.As(err, &certificate), errors.As(err, &ca):
		return true
	case statusOf(err) != 0:
		return false // the text of this error is the server's
	}
	return errtext.MalformedRequest(err)
}

// request is what is sent, with the share that applies to it.
type request struct {
	method, target string
	body           []byte
	gate           *gate
}

// exchange sends a request once. It parses the reply in the request's slot, which thus also bounds memory.
func exchange[T any](ctx context.Context, c *Client, r *request, parse func(io.Reader) (T, error)) (v T, err error) {
	err = r.gate.do(ctx, func() error {
		out, err := http.NewRequestWithContext(ctx, r.method, r.target, bytes.NewReader(r.body))
		if err != nil {
			return err
		}
		out.Header.Set("Content-Type", "application/json")
		response, err := c.http.Do(out)
		if err != nil {
			return err
		}
		defer func() { _ = response.Body.Close() }()
		if response.StatusCode != http.StatusOK {
			text, _ := io.ReadAll(io.LimitReader(response.Body, maxReply)) // the status is the reply
			return &StatusError{Status: response.StatusCode, Body: text}
		}
		v, err = parse(response.Body)
		return err
	})
	return v, err
}

// small returns a parser of replies of at most maxReply bytes.
func small[T any](parse func([]byte) (T, error)) func(io.Reader) (T, error) {
	return func(body io.Reader) (value T, err error) {
		reply, err := io.ReadAll(&limited{body, maxReply})
		if err != nil {
			return value, err
		}
		if value, err = parse(reply); err != nil {
			return value, fmt.Errorf("%w: %w", rest.ErrMalformed, err)
		}
		return value, nil
	}
}

// limited is a reply that is malformed if it is too long.
type limited struct {
	body io.Reader
	left int
}

// Read implements io.Reader.
func (l *limited) Read(p []byte) (int, error) {
	n, err := l.body.Read(p)
	l.left -= n
	if l.left < 0 {
		return 0, fmt.Errorf("%w: it is too long", rest.ErrMalformed)
	}
	return n, err
}
