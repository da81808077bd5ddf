package pool

import (
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/smeshery/smeshery/internal/testutil/certtest"
)

func TestCertificateProblem(t *testing.T) {
	read := func(certFile, keyFile string) (cert, key []byte) {
		cert, err := os.ReadFile(certFile)
		require.NoError(t, err)
		key, err = os.ReadFile(keyFile)
		require.NoError(t, err)
		return cert, key
	}
	type files = map[string][]byte
	check := func(f files) error { return certificateProblem(&corev1.Secret{Data: f}, time.Now()) }
	ca := certtest.New(t)
	cert, key := read(ca.Issue(t))
	old, oldKey := read(ca.IssueUntil(t, time.Now().Add(-time.Hour)))

	require.NoError(t, check(files{"tls.crt": cert, "tls.key": key}))
	require.NoError(t, check(files{"ca.crt": slices.Concat(old, cert, old)}))
	for expected, f := range map[string]files{
		"needs tls.crt":  {"ca.crt": key},
		"does not match": {"tls.crt": cert, "tls.key": oldKey},
		"of the Secret":  {"tls.crt": slices.Concat(old, cert), "tls.key": oldKey},
		"of ca.crt":      {"ca.crt": old},
		"of client.crt":  {"tls.crt": cert, "tls.key": key, "client.crt": old},
	} {
		require.ErrorContains(t, check(f), expected)
	}
}
