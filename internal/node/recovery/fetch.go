package recovery

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"
)

// maxSize is the most bytes of a checkpoint. Mainnet's has some hundred bytes for each of
// millions of ATXs.
const maxSize = 4 << 30

// headerTimeout is how long a server may take to send the header of its response.
const headerTimeout = time.Minute

// Reasons not to recover.
var (
	// ErrScheme: the URL's scheme is not http or https.
	ErrScheme = errors.New("expected an http or https URL")
	// ErrSize: the file is empty or too large.
	ErrSize = errors.New("invalid size of a checkpoint")
	// errNone: the server is unavailable, or does not have the file.
	errNone = errors.New("checkpoint not available")
)

// fetch downloads a file of at most limit bytes (spec 07 §11.5, step 4).
func fetch(ctx context.Context, uri string, limit int64) ([]byte, error) {
	u, err := url.Parse(uri)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" {
		return nil, fmt.Errorf("--recovery-uri %q: %w", uri, ErrScheme)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, uri, http.NoBody)
	if err != nil {
		return nil, fmt.Errorf("--recovery-uri: %w", err)
	}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.ResponseHeaderTimeout = headerTimeout
	defer transport.CloseIdleConnections()
	resp, err := (&http.Client{Transport: transport}).Do(request)
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errNone, err)
	}
	defer func() { _ = resp.Body.Close() }()
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%w: %s returned status %s", errNone, u.Host, resp.Status)
	}
	raw, err := io.ReadAll(io.LimitReader(resp.Body, limit+1))
	if err != nil {
		return nil, fmt.Errorf("download %s: %w", uri, err)
	}
	if len(raw) == 0 || int64(len(raw)) > limit {
		return nil, fmt.Errorf("%s: %w: %d bytes, expected 1 to %d", uri, ErrSize, len(raw), limit)
	}
	return raw, nil
}
