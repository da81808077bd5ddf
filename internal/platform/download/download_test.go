package download_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/download"
)

// breaking ends a response after some bytes, and counts them.
type breaking struct {
	http.ResponseWriter
	left int
	sent *atomic.Int64
}

func (b *breaking) Write(p []byte) (int, error) {
	p = p[:min(len(p), b.left)]
	b.left -= len(p)
	b.sent.Add(int64(len(p)))
	return b.ResponseWriter.Write(p)
}

func TestReader_Resumes(t *testing.T) {
	file := make([]byte, 1000)
	for i := range file {
		file[i] = byte(i % 251)
	}
	for name, c := range map[string]struct {
		// serve returns how many bytes the nth response has.
		serve func(n int, header http.Header, r *http.Request) int
		sent  int64
		err   error
	}{
		"ranges": {func(int, http.Header, *http.Request) int { return 100 }, 1010, nil},
		"no ranges": {func(n int, _ http.Header, r *http.Request) int {
			r.Header.Del("Range")
			return 600 * n
		}, 1600, nil},
		"no progress": {func(_ int, _ http.Header, r *http.Request) int {
			r.Header.Del("Range")
			return 100
		}, 0, io.ErrUnexpectedEOF},
		"no version": {func(_ int, h http.Header, _ *http.Request) int {
			h.Del("ETag")
			return 100
		}, 0, download.ErrChanged},
		"changed": {func(n int, h http.Header, _ *http.Request) int {
			h.Set("ETag", []string{`"a"`, `"b"`}[n%2])
			return 100
		}, 0, download.ErrChanged},
	} {
		t.Run(name, func(t *testing.T) {
			var requests, sent atomic.Int64
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("ETag", `"a"`)
				size := c.serve(int(requests.Add(1)), w.Header(), r)
				http.ServeContent(&breaking{w, size, &sent}, r, "", time.Time{}, bytes.NewReader(file))
			}))
			defer server.Close()
			r, err := download.Open(t.Context(), server.URL, 0, download.Version{})
			require.NoError(t, err)
			defer r.Close()
			got, err := io.ReadAll(r)
			require.ErrorIs(t, err, c.err)
			require.Equal(t, file[:len(got)], got)
			if err == nil {
				require.Len(t, got, len(file))
				require.Equal(t, c.sent, sent.Load())
			}
		})
	}
}

func TestOpen_ReturnsErrors(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	_, err := download.Open(t.Context(), server.URL, 0, download.Version{})
	require.ErrorIs(t, err, download.ErrUnavailable)
	_, err = download.Open(t.Context(), "file:///etc/passwd", 0, download.Version{})
	require.ErrorIs(t, err, download.ErrScheme)
}

// Each request for the URL leads to another link, whose file is a newer one or the same.
func TestReader_StaysWithTheFileThatItBegan(t *testing.T) {
	for _, expires := range []bool{false, true} {
		var links, sent atomic.Int64
		var used sync.Map
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			file := map[bool]string{true: "/1", false: r.URL.Path}[expires]
			switch _, again := used.Swap(r.URL.Path, true); {
			case r.URL.Path == "/latest":
				http.Redirect(w, r, fmt.Sprint("/", links.Add(1)), http.StatusFound)
			case again && expires:
				w.WriteHeader(http.StatusForbidden)
			default:
				content := strings.NewReader(strings.Repeat(file, 100))
				http.ServeContent(&breaking{w, 80, &sent}, r, "", time.Unix(1e9, 0), content)
			}
		}))
		t.Cleanup(server.Close)
		r, err := download.Open(t.Context(), server.URL+"/latest", 0, download.Version{})
		require.NoError(t, err)
		t.Cleanup(r.Close)
		got, err := io.ReadAll(r)
		require.NoError(t, err)
		require.Equal(t, strings.Repeat("/1", 100), string(got))
	}
}

func TestOpenHTTPS_FollowsNoRedirectToPlainHTTP(t *testing.T) {
	var plainRequests atomic.Int32
	plain := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { plainRequests.Add(1) }))
	defer plain.Close()
	routes := http.NewServeMux()
	routes.HandleFunc("/file", func(out http.ResponseWriter, _ *http.Request) { _, _ = out.Write([]byte("rows")) })
	routes.Handle("/secure", http.RedirectHandler("/file", http.StatusFound))
	routes.Handle("/plain", http.RedirectHandler(plain.URL, http.StatusFound))
	secure := httptest.NewTLSServer(routes)
	defer secure.Close()
	original := http.DefaultTransport
	http.DefaultTransport = secure.Client().Transport // it trusts the server's certificate
	defer func() { http.DefaultTransport = original }()

	r, err := download.OpenHTTPS(t.Context(), secure.URL+"/secure", 0, download.Version{})
	require.NoError(t, err)
	defer r.Close()
	content, err := io.ReadAll(r)
	require.NoError(t, err)
	require.Equal(t, "rows", string(content))

	for _, address := range []string{plain.URL, secure.URL + "/plain"} {
		_, err = download.OpenHTTPS(t.Context(), address, 0, download.Version{})
		require.ErrorIs(t, err, download.ErrPlainHTTP)
		require.NotErrorIs(t, err, download.ErrUnavailable, "it must not be retried")
	}
	_, err = download.OpenHTTPS(t.Context(), secure.URL+"/file", 2, download.Version{Tag: "1", Location: plain.URL})
	require.ErrorIs(t, err, download.ErrPlainHTTP, "an earlier attempt was redirected")
	require.Zero(t, plainRequests.Load())
}
