package cli

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

func TestTestnetCompare_ExitsWith1IfNodesDiffer(t *testing.T) {
	dir := t.TempDir()
	l, err := new(net.ListenConfig).Listen(t.Context(), "unix", filepath.Join(dir, "control.sock"))
	require.NoError(t, err)
	differ := func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"differences":[{}]}`) }
	server := &httptest.Server{Listener: l, Config: &http.Server{Handler: http.HandlerFunc(differ)}}
	server.Start()
	defer server.Close()
	commandsOf(t, "--data-dir", dir)(exitDifferent, "testnet", "compare", "--json")
}

func TestPostProve_ExitsWith1IfTheLabelsAreWrong(t *testing.T) {
	needs.Time(t)
	dir := t.TempDir()
	command := commandsOf(t, "--dir", dir, "--preset", "fastnet")
	command(exitOK, "post", "init", "--num-units", "2", "--commitment", strings.Repeat("ab", 32))
	require.Contains(t, command(exitDifferent, "post", "prove", "--scrypt-n", "64"), postdata.ErrInvalidProof.Error())
}
