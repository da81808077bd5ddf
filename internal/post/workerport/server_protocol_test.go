package workerport

import (
	"crypto/tls"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/version"
	"github.com/smeshery/smeshery/internal/post/enrollment"
)

func TestServer_RefusesAnotherProtocol(t *testing.T) {
	t.Parallel()
	for release, root := range map[string]string{"v0.4.0": "", "v9.0.0-1": pathProtocol + "v9.0.0-1"} {
		n := newNode(t)
		other := n.worker("rack")
		n.requireName("rack", other)
		require.False(t, n.HasOtherProtocol(named("rack")))

		other.root = root
		_, requestErr := other.callEncoded(t.Context(), "name", "", nil)
		_, settingsErr := other.Settings(t.Context())
		followErr := other.Follow(t.Context(), contract.Worker{}, func(contract.WorkerNotice) { t.Error("connected") })
		for _, err := range []error{requestErr, settingsErr, followErr} {
			require.ErrorIs(t, err, bus.OtherProtocol)
			require.ErrorContains(t, err, release)
			require.ErrorContains(t, err, version.Protocol())
		}
		require.True(t, n.HasOtherProtocol(named("rack")))
		class, _ := n.refused.Load("rack")
		require.Equal(t, errclass.OtherProtocol, class)

		n.requireName("rack", n.client(other.dir)) // the upgraded worker keeps its certificate
		require.False(t, n.HasOtherProtocol(named("rack")))
	}
}

func TestJoin_WithAnotherProtocolSpendsNoToken(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	token := n.invite("rack")
	key, err := enrollment.JoiningKey(t.TempDir())
	require.NoError(t, err)
	old := connect(n.Addr().String(), func() (*tls.Config, error) { return clientTLS(key, token.CAName()), nil })
	defer old.Close()
	old.root = ""
	_, err = old.exchange(t.Context(), joinRequest(token))
	require.ErrorIs(t, err, bus.OtherProtocol)
	require.NotContains(t, err.Error(), version.Protocol(), "a stranger does not learn the release")
	n.requireName("rack", n.joinWith(token))
}

// Release 0.4.0 has none of the paths.
func TestClient_RefusesAnOlderNode(t *testing.T) {
	t.Parallel()
	old := httptest.NewUnstartedServer(http.NotFoundHandler())
	old.EnableHTTP2 = true
	old.StartTLS()
	defer old.Close()
	config := old.Client().Transport.(*http.Transport).TLSClientConfig
	c := connect(old.Listener.Addr().String(), func() (*tls.Config, error) { return config, nil })
	defer c.Close()
	_, err := c.exchange(t.Context(), request{method: http.MethodGet, path: pathSettings})
	require.ErrorIs(t, err, bus.OtherProtocol)
}
