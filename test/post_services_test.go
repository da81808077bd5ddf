package test

import (
	"encoding/hex"
	"encoding/json"
	"net/http"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/porttest"
)

// Two post-services smesh over mTLS, as in docs/operations/post-services.md. One is killed and
// returns. The node's own data is proven meanwhile, with the queue and its own cores racing for each proof of work.
func TestPostServices_SmeshOverTLS(t *testing.T) {
	files, address := t.TempDir(), porttest.Reserve(t)
	file := func(name string) string { return filepath.Join(files, name) }
	outputOf(t, exec.Command("../deploy/post-services/certificates", files, "127.0.0.1"))
	outputOf(t, exec.Command("../deploy/post-services/certificates", files, "--client", "rack"))
	s := newStandalone(t, "--identities", "3", "--post-init-keys", "own.key", "--remote-k2pow", "cluster",
		"--grpc-tls-listener", address,
		"--gprc-tls-ca-cert", file("ca.crt"), "--grpc-tls-cert", file("node.crt"), "--grpc-tls-key", file("node.key"))
	own, steady, killed := s.createKey("own.key"), s.createKey("steady.key"), s.createKey("killed.key")
	s.start()

	flags := strings.Fields(outputOf(t, smeshery(t, "post", "flags", "--data-dir", s.dir)))
	serve := func(id string) *exec.Cmd {
		cmd := smeshery(t, append([]string{
			"post-service", "--dir", file(id), "--address", "https://" + address, "--nonces", "16",
			"--ca-cert", file("ca.crt"), "--cert", file("rack.crt"), "--key", file("rack.key"),
		}, flags...)...)
		cmd.Stderr = t.Output()
		require.NoError(t, cmd.Start())
		t.Cleanup(func() { _ = cmd.Wait() }) // killed with the test's context
		return cmd
	}
	for _, id := range []string{steady, killed} {
		outputOf(t, smeshery(t, "post", "init", "--preset", "standalone", "--dir", file(id), "--id", id,
			"--commitment", s.highestATX(), "--num-units", "1"))
	}
	serve(steady)
	victim := serve(killed)
	epoch := s.awaitATXs(1, own, steady, killed)
	require.NoError(t, victim.Process.Kill())
	epoch = s.awaitATXs(epoch+1, steady)
	serve(killed)
	s.awaitATXs(epoch+1, own, steady, killed)
	require.Zero(t, s.malicious())
}

func outputOf(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return string(out)
}

// createKey returns the new identity in hex.
func (s *standalone) createKey(name string) string {
	return regexp.MustCompile(`[0-9a-f]{64}`).
		FindString(outputOf(s.t, smeshery(s.t, "identity", "create", name, "--data-dir", s.dir)))
}

// highestATX returns its id in base64.
func (s *standalone) highestATX() string {
	reply, err := http.Post("http://"+s.api+"/spacemesh.v1.ActivationService/Highest", "application/json", nil)
	require.NoError(s.t, err)
	defer reply.Body.Close()
	var highest struct {
		ATX struct{ ID struct{ ID string } }
	}
	require.NoError(s.t, json.NewDecoder(reply.Body).Decode(&highest))
	return highest.ATX.ID.ID
}

// awaitATXs returns an epoch from first on in which all of some identities, in hex, have published.
func (s *standalone) awaitATXs(first uint32, ids ...string) (epoch uint32) {
	s.t.Helper()
	require.Eventually(s.t, func() bool {
		epoch = max(first, s.status().Current/quickPerEpoch)
		published := s.smeshersIn(epoch)
		return !slices.ContainsFunc(ids, func(id string) bool {
			raw, _ := hex.DecodeString(id)
			return published[string(raw)] == 0
		})
	}, 8*quickPerEpoch*quickLayer, 200*time.Millisecond)
	return epoch
}
