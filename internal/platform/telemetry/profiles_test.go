package telemetry

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAdmin_ServesProfilesOnlyOverLoopback(t *testing.T) {
	handler := Admin{Metrics: NewRegistry(), Profiles: true}.Handler()
	status := func(local, url string) int {
		ctx := context.WithValue(t.Context(), http.LocalAddrContextKey, &net.TCPAddr{IP: net.ParseIP(local)})
		reply := httptest.NewRecorder()
		handler.ServeHTTP(reply, httptest.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody))
		return reply.Code
	}
	require.Equal(t, http.StatusOK, status("127.0.0.1", "http://localhost/debug/pprof/cmdline"))
	require.Equal(t, http.StatusForbidden, status("192.0.2.1", "http://localhost/debug/pprof/cmdline"))
	require.Equal(t, http.StatusForbidden, status("127.0.0.1", "http://rebound.example/debug/pprof/cmdline"))
	require.Equal(t, http.StatusOK, status("192.0.2.1", "http://node.example/metrics"))
}

func TestAdmin_RefusesForeignHostsOnLoopback(t *testing.T) {
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- Admin{Metrics: NewRegistry()}.Serve(ctx, l) }()
	for host, expected := range map[string]int{
		"localhost:10090": http.StatusOK, "127.0.0.1": http.StatusOK, "[::1]:10090": http.StatusOK,
		"rebound.example:10090": http.StatusForbidden, "127.0.0.1.rebound.example": http.StatusForbidden,
	} {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+l.Addr().String()+"/metrics", nil)
		require.NoError(t, err)
		request.Host = host
		request.Close = true
		reply, err := http.DefaultClient.Do(request)
		require.NoError(t, err)
		require.NoError(t, reply.Body.Close())
		require.Equal(t, expected, reply.StatusCode, host)
	}
	stop()
	require.NoError(t, <-ended)
}
