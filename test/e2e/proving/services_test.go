package proving

import (
	"encoding/json"
	"net/http"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// Two post-services smesh over mTLS, as in docs/operations/post-data.md. One is killed and
// returns. The node's own data is proven meanwhile, with the queue and its own cores racing for each proof of work.
func TestPostServices_SmeshOverTLS(t *testing.T) {
	needs.Suite(t)
	files, address := t.TempDir(), porttest.Reserve(t)
	file := func(name string) string { return filepath.Join(files, name) }
	harness.OutputOf(t, exec.Command("../../../deploy/post-services/certificates", files, "127.0.0.1"))
	harness.OutputOf(t, exec.Command("../../../deploy/post-services/certificates", files, "--client", "rack"))
	s := harness.NewStandalone(t, "--identities", "3", "--post-init-keys", "own.key", "--remote-k2pow", "cluster",
		"--grpc-tls-listener", address,
		"--gprc-tls-ca-cert", file("ca.crt"), "--grpc-tls-cert", file("node.crt"), "--grpc-tls-key", file("node.key"))
	own, steady, killed := createKey(t, s, "own.key"), createKey(t, s, "steady.key"), createKey(t, s, "killed.key")
	s.Start()

	flags := strings.Fields(harness.OutputOf(t, harness.Command(t, "post", "flags", "--data-dir", s.Dir)))
	serve := func(id string) *harness.Process {
		cmd := harness.Command(t, append([]string{
			"run", "post-service", "--dir", file(id), "--address", "https://" + address, "--nonces", "16",
			"--ca-cert", file("ca.crt"), "--cert", file("rack.crt"), "--key", file("rack.key"),
		}, flags...)...)
		cmd.Stderr = t.Output()
		return harness.Start(t, cmd)
	}
	for _, id := range []string{steady, killed} {
		harness.OutputOf(t, harness.Command(t, "post", "init", "--preset", "standalone", "--dir", file(id), "--id", id,
			"--commitment", highestATX(t, s), "--num-units", "1"))
	}
	serve(steady)
	victim := serve(killed)
	epoch := s.AwaitATXs(1, own, steady, killed)
	require.NoError(t, victim.Kill())
	epoch = s.AwaitATXs(epoch+1, steady)
	serve(killed)
	s.AwaitATXs(epoch+1, own, steady, killed)
	s.RequireNoneMalicious()
}

// createKey returns the new identity in hex.
func createKey(t *testing.T, s *harness.Node, name string) string {
	return regexp.MustCompile(`[0-9a-f]{64}`).
		FindString(harness.OutputOf(t, harness.Command(t, "identity", "create", name, "--data-dir", s.Dir)))
}

// highestATX returns its id in base64.
func highestATX(t *testing.T, s *harness.Node) string {
	reply, err := http.Post("http://"+s.JSON+"/spacemesh.v1.ActivationService/Highest", "application/json", nil)
	require.NoError(t, err)
	defer reply.Body.Close()
	var highest struct {
		ATX struct{ ID struct{ ID string } }
	}
	require.NoError(t, json.NewDecoder(reply.Body).Decode(&highest))
	return highest.ATX.ID.ID
}
