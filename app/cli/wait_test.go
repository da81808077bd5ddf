package cli

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

func runWait(t *testing.T, code int, args ...string) string {
	t.Helper()
	out := new(output)
	line := append([]string{"node", "wait"}, args...)
	require.Equal(t, code, run(t.Context(), &terminal.UI{Stdout: out, Stderr: out}, line),
		out)
	return out.String()
}

func TestWait_Service(t *testing.T) {
	var requests atomic.Int32
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if requests.Add(1) <= 2 {
			http.Error(w, "consensus is recovering", http.StatusServiceUnavailable)
		}
	}))
	defer s.Close()
	require.Contains(t, runWait(t, exitError, "--timeout=0s", s.URL), "consensus is recovering")
	require.Contains(t, runWait(t, exitOK, "tcp://"+s.Listener.Addr().String(), s.URL), "consensus is recovering")
	require.NotContains(t, runWait(t, exitError, "--timeout=0s", "tcp://user:secret@127.0.0.1:0"), "secret")
	require.Contains(t, runWait(t, exitError, s.URL, "db:5432"), "argument 2")
}

func TestWait_Migration(t *testing.T) {
	schemas := node.Schemas()
	runWait(t, exitError, "--timeout=0s", storetest.Services(t, storetest.URL(t, schemas[0])))
	runWait(t, exitOK, storetest.Services(t, storetest.URL(t, schemas...)))
}
