package poetclient_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/poet/poetclient"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

// While the PoET restarted, a gateway accepted the connection. It never closes it.
func TestClient_ReconnectsAfterItsRetries(t *testing.T) {
	var first atomic.Pointer[string]
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		first.CompareAndSwap(nil, &r.RemoteAddr)
		if *first.Load() == r.RemoteAddr {
			http.NotFound(w, r)
			return
		}
		_, _ = io.WriteString(w, `{"phaseShift": "50s"}`)
	}))
	defer server.Close()
	client, err := poetclient.New(poetclient.Config{Address: server.URL, MaxRetries: 2})
	require.NoError(t, err)
	_, err = client.Info(t.Context())
	require.ErrorIs(t, err, rest.ErrAborted)
	_, err = client.Info(t.Context())
	require.NoError(t, err)
}
