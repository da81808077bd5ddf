package kind

import (
	"bytes"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/fakes3"
)

// bucket is an S3 server outside of the cluster. Its address and its objects last as long as the cluster.
type bucket struct {
	endpoint string
	// isFull lets it refuse new objects.
	isFull atomic.Bool

	dir    string
	memory http.Handler
}

func (c Cluster) startBucket(t *testing.T) *bucket {
	b := &bucket{dir: c.path("buckets/" + c.namespace), memory: fakes3.New()}
	require.NoError(t, os.MkdirAll(b.dir, 0o700))
	files, err := os.ReadDir(b.dir)
	require.NoError(t, err)
	for _, file := range files {
		path, err := url.PathUnescape(file.Name())
		require.NoError(t, err)
		content := strings.NewReader(c.read(filepath.Join(b.dir, file.Name())))
		b.memory.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodPut, path, content))
	}

	address := c.run("docker", "inspect", "--format={{.NetworkSettings.Networks.kind.Gateway}}:0", c.firstServer)
	if earlier := b.dir + ".address"; exists(earlier) {
		address = c.read(earlier)
	}
	listener, err := net.Listen("tcp", address)
	require.NoError(t, err)
	c.write("buckets/"+c.namespace+".address", listener.Addr().String())
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: b}}
	server.Start()
	t.Cleanup(server.Close)
	b.endpoint = server.URL
	return b
}

// ServeHTTP implements http.Handler.
func (b *bucket) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	file := filepath.Join(b.dir, url.PathEscape(r.URL.Path))
	switch r.Method {
	case http.MethodPut:
		content, err := io.ReadAll(r.Body)
		if err != nil || b.isFull.Load() || os.WriteFile(file, content, 0o600) != nil {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		r.Body = io.NopCloser(bytes.NewReader(content))
	case http.MethodDelete:
		_ = os.Remove(file)
	}
	b.memory.ServeHTTP(w, r)
}
