package download

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Errors of a download.
var (
	// ErrScheme: the URL's scheme is not http or https.
	ErrScheme = errors.New("expected an http or https URL")
	// ErrPlainHTTP: OpenHTTPS was led to a URL with the scheme http.
	ErrPlainHTTP = errors.New("a file sent over plain http can be modified in transit")
	// ErrUnavailable: the server cannot be reached, or does not have the file.
	ErrUnavailable = errors.New("file not available")
	// ErrChanged: the server has another file than the one whose start was read.
	ErrChanged = errors.New("the file has changed on the server")

	errRefused = fmt.Errorf("%w at that address", ErrUnavailable)
	errStalled = fmt.Errorf("the server sent nothing for %v", stallTimeout)
)

const (
	// stallTimeout is how long a server may send nothing.
	stallTimeout = time.Minute
	// maxRequests is how often a server is asked to continue. The pauses between the requests add up to minutes.
	maxRequests = 12
	// maxBroken is how many responses in a row may end without a new byte.
	maxBroken = 3
)

// Version distinguishes a file from others that had the same URL.
type Version struct {
	// Tag is the file's ETag, or the time of its last change; it may be empty.
	Tag string
	// Size is -1 if the server does not state it.
	Size int64
	// Location is where redirects have led. The URL may lead to a newer file by now, so a download resumes there.
	Location string
}

// Reader reads a file. It must be used by one goroutine at a time.
type Reader struct {
	Version Version

	ctx    context.Context //nolint:containedctx // io.Reader has no context
	url    string
	client *http.Client
	// offset is the position of the next byte for the caller, and at the position of the next byte of body.
	offset, at int64
	body       io.ReadCloser
	cancel     context.CancelCauseFunc
}

// Open starts to read a file at an offset. Unless that is 0, the file must have the version known.
func Open(ctx context.Context, address string, offset int64, known Version) (*Reader, error) {
	return open(ctx, address, offset, known, newTransport())
}

// OpenHTTPS is Open for a file whose checksum is not known. It sends no request without TLS, also after a redirect.
func OpenHTTPS(ctx context.Context, address string, offset int64, known Version) (*Reader, error) {
	return open(ctx, address, offset, known, onlyHTTPS{newTransport()})
}

// RequireHTTPS returns ErrPlainHTTP for a URL with the scheme http.
func RequireHTTPS(address string) error {
	if u, err := url.Parse(address); err == nil && u.Scheme == "http" {
		return fmt.Errorf("http://%s: %w", u.Host, ErrPlainHTTP)
	}
	return nil
}

type onlyHTTPS struct{ next http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (t onlyHTTPS) RoundTrip(request *http.Request) (*http.Response, error) {
	if request.URL.Scheme != "https" {
		return nil, ErrPlainHTTP
	}
	return t.next.RoundTrip(request)
}

func newTransport() *http.Transport {
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.ResponseHeaderTimeout = stallTimeout
	transport.DisableCompression = true // offsets must refer to the file
	transport.DisableKeepAlives = true
	return transport
}

func open(
	ctx context.Context, address string, offset int64, known Version, transport http.RoundTripper,
) (*Reader, error) {
	u, err := url.Parse(address)
	isHTTP := err == nil && (u.Scheme == "http" || u.Scheme == "https")
	if !isHTTP {
		return nil, ErrScheme
	}
	r := &Reader{Version: known, ctx: ctx, url: address, client: &http.Client{Transport: transport}, offset: offset}
	if err := r.request(); err != nil {
		return nil, err
	}
	return r, nil
}

// Close ends the download.
func (r *Reader) Close() {
	if r.body != nil {
		_ = r.body.Close()
		r.cancel(nil)
		r.body = nil
	}
}

func (r *Reader) request() error {
	if r.offset > 0 && r.Version.Tag == "" { // files of the same size would be spliced
		return fmt.Errorf("%w, or may have: the server sends neither an ETag nor a modification time", ErrChanged)
	}
	if r.offset == 0 || cmp.Or(r.Version.Location, r.url) == r.url {
		return r.get(r.url)
	}
	err := r.get(r.Version.Location)
	if errors.Is(err, errRefused) { // signed links expire
		return r.get(r.url)
	}
	return err
}

func (r *Reader) get(address string) error {
	ctx, cancel := context.WithCancelCause(r.ctx)
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, http.NoBody)
	if err != nil {
		cancel(nil)
		return err
	}
	if r.offset > 0 { // one byte is read again, so that the range is never empty
		request.Header.Set("Range", fmt.Sprintf("bytes=%d-", r.offset-1))
	}
	resp, err := r.client.Do(request) //nolint:bodyclose // by Close
	if errors.Is(err, ErrPlainHTTP) {
		cancel(nil)
		return err
	}
	if err != nil {
		cancel(nil)
		return cmp.Or(context.Cause(r.ctx), fmt.Errorf("%w: %w", ErrUnavailable, err))
	}
	r.body = resp.Body
	r.cancel = cancel
	if err := r.accept(resp); err != nil {
		r.Close()
		return err
	}
	return nil
}

// accept checks a response. A server may ignore the range, and send the whole file.
func (r *Reader) accept(resp *http.Response) error {
	tag := cmp.Or(strings.TrimPrefix(resp.Header.Get("ETag"), "W/"), resp.Header.Get("Last-Modified"))
	got := Version{Tag: tag, Size: resp.ContentLength, Location: resp.Request.URL.String()}
	r.at = 0
	switch resp.StatusCode {
	case http.StatusOK:
	case http.StatusPartialContent:
		var last int64
		_, err := fmt.Sscanf(resp.Header.Get("Content-Range"), "bytes %d-%d/%d", &r.at, &last, &got.Size)
		wrongStart := r.at < 0 || r.at > r.offset
		if err != nil || wrongStart {
			return fmt.Errorf("%w: %s sent a different range than requested", ErrUnavailable, resp.Request.URL.Host)
		}
	case http.StatusRequestedRangeNotSatisfiable:
		return ErrChanged
	case http.StatusBadRequest, http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound, http.StatusGone:
		return fmt.Errorf("%w: %s returned status %s", errRefused, resp.Request.URL.Host, resp.Status)
	default:
		return fmt.Errorf("%w: %s returned status %s", ErrUnavailable, resp.Request.URL.Host, resp.Status)
	}
	isOtherVersion := got.Tag != r.Version.Tag || got.Size != r.Version.Size
	if r.offset > 0 && isOtherVersion {
		return ErrChanged
	}
	r.Version = got
	return nil
}

// Read implements io.Reader.
func (r *Reader) Read(p []byte) (int, error) {
	for broken := 1; len(p) > 0; broken++ {
		if r.body == nil {
			if err := r.reconnect(); err != nil {
				return 0, err
			}
		}
		n, err := r.readBody(p)
		if n > 0 || errors.Is(err, io.EOF) {
			return n, err
		}
		r.Close()
		if broken == maxBroken || r.ctx.Err() != nil {
			return 0, cmp.Or(context.Cause(r.ctx), fmt.Errorf("download ended at byte %d: %w", r.offset, err))
		}
	}
	return 0, nil
}

// readBody returns new bytes, or an error.
func (r *Reader) readBody(p []byte) (int, error) {
	cancel := r.cancel
	stalled := time.AfterFunc(stallTimeout, func() { cancel(errStalled) })
	defer stalled.Stop()
	for ; ; stalled.Reset(stallTimeout) {
		n, err := r.body.Read(p)
		r.at += int64(n)
		// A response may begin with bytes that the caller has already, so only the part beyond offset is returned.
		if r.at > r.offset {
			fresh := int(r.at - r.offset)
			r.offset = r.at
			return copy(p, p[n-fresh:n]), nil
		}
		if errors.Is(err, io.EOF) && r.at < max(r.offset, r.Version.Size) {
			err = io.ErrUnexpectedEOF
		}
		if err != nil {
			return 0, err
		}
	}
}

func (r *Reader) reconnect() error {
	for n := 1; ; n++ {
		err := r.request()
		if !errors.Is(err, ErrUnavailable) || n == maxRequests {
			return err
		}
		if err := (actor.Backoff{Initial: time.Second, Max: time.Minute}).Sleep(r.ctx, n); err != nil {
			return err
		}
	}
}
