package workers

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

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
	dir := filepath.Join(t.TempDir(), "tls")
	require.NoError(t, os.Mkdir(dir, 0o700))
	check := func(entry string, content ...[]byte) error {
		require.NoError(t, os.WriteFile(filepath.Join(dir, entry), slices.Concat(content...), 0o600))
		return certificateProblem(filepath.Join(dir, entry), time.Now())
	}
	ca := certtest.New(t)
	cert, key := read(ca.Issue(t))
	old, _ := read(ca.IssueUntil(t, time.Now().Add(-time.Hour)))

	require.ErrorContains(t, certificateProblem(filepath.Join(dir, "ca.crt"), time.Now()), "is missing")
	require.NoError(t, check("tls.crt", cert))
	require.NoError(t, check("ca.crt", old, cert, old))
	require.ErrorContains(t, check("ca.crt", key), "contains no certificate")
	require.ErrorContains(t, check("tls.crt", old, cert), "of tls.crt in the Secret tls is valid only")
	require.ErrorContains(t, check("ca.crt", old), "of ca.crt in the Secret tls is valid only")
}
