package mtls_test

import (
	"crypto/tls"
	"crypto/x509"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/mtls"
)

func TestCA_IssuesCertificatesForOneRole(t *testing.T) {
	expires := time.Now().Add(time.Hour)
	ca, err := mtls.NewCA("test", expires)
	require.NoError(t, err)
	key, err := mtls.NewKey()
	require.NoError(t, err)
	server, err := ca.Issue(mtls.ServerTemplate("node", expires), key.Public())
	require.NoError(t, err)
	client, err := ca.Issue(mtls.ClientTemplate("node", expires), key.Public())
	require.NoError(t, err)

	roots := x509.NewCertPool()
	roots.AddCert(ca.Cert)
	allows := func(cert *x509.Certificate, usage x509.ExtKeyUsage) bool {
		slowClock := time.Now().Add(-time.Hour)
		options := x509.VerifyOptions{Roots: roots, CurrentTime: slowClock, KeyUsages: []x509.ExtKeyUsage{usage}}
		_, err := cert.Verify(options)
		return err == nil
	}
	require.True(t, allows(server, x509.ExtKeyUsageServerAuth))
	require.False(t, allows(server, x509.ExtKeyUsageClientAuth))
	require.True(t, allows(client, x509.ExtKeyUsageClientAuth))
	require.False(t, allows(client, x509.ExtKeyUsageServerAuth))
	require.False(t, client.IsCA)
	require.Equal(t, mtls.Fingerprint(server), mtls.Fingerprint(client), "they have the same key")
	require.NotEqual(t, mtls.Fingerprint(server), mtls.Fingerprint(ca.Cert))

	encodedKey, err := mtls.EncodeKey(key)
	require.NoError(t, err)
	pair, err := tls.X509KeyPair(mtls.EncodeCertificates(client, ca.Cert), encodedKey)
	require.NoError(t, err)
	require.Equal(t, [][]byte{client.Raw, ca.Cert.Raw}, pair.Certificate)
}
