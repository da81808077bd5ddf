package postservice

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/credentials"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// Certificates of the script for operators are accepted.
func TestCertificates_OfTheScriptConnect(t *testing.T) {
	needs.Programs(t, "openssl")
	dir := filepath.Join(t.TempDir(), "certificates of a node")
	script := func(args ...string) {
		out, err := exec.Command("../../../../../deploy/post-services/certificates", append([]string{dir}, args...)...).
			CombinedOutput()
		require.NoError(t, err, string(out))
	}
	script("node.example", "127.0.0.1")
	script("--client", "rack7")
	in := func(name string) string { return filepath.Join(dir, name) }
	w := start(t, func(c *Config) {
		c.TLS, c.CAFile, c.CertFile, c.KeyFile = "127.0.0.1:0", in("ca.crt"), in("node.crt"), in("node.key")
	})
	client, err := tls.LoadX509KeyPair(in("rack7.crt"), in("rack7.key"))
	require.NoError(t, err)
	ca, err := os.ReadFile(in("ca.crt"))
	require.NoError(t, err)
	roots := x509.NewCertPool()
	require.True(t, roots.AppendCertsFromPEM(ca))
	for _, name := range []string{"node.example", "127.0.0.1"} {
		s := register(t, dial(t, w.Addr("tls"), credentials.NewTLS(&tls.Config{
			RootCAs: roots, Certificates: []tls.Certificate{client}, ServerName: name, MinVersion: tls.VersionTLS12,
		})))
		s.sendMetadata(t, w.metadata())
		w.connected(t)
		pending := w.prove(t, name[0], time.Hour)
		s.reply(t, w.honest(t, s.challenge(t)))
		require.NoError(t, (<-pending).err)
		s.leave()
	}
}
