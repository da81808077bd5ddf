package enrollment

import (
	"crypto"
	"crypto/x509"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/mtls"
)

// node is a registry with a clock that the test sets.
type node struct {
	*Registry
	t    *testing.T
	time time.Time
}

func newNode(t *testing.T) *node {
	n := &node{t: t, time: time.Now()}
	n.open(t.TempDir())
	return n
}

func (n *node) open(dir string) {
	var err error
	n.Registry, err = Open(dir, nil, func() time.Time { return n.time })
	require.NoError(n.t, err)
}

func (n *node) invite(name string) Token {
	token, _, err := n.Invite(name)
	require.NoError(n.t, err)
	return token
}

func (n *node) join(token Token) *x509.Certificate {
	chain, err := n.Join(token, newPublicKey(n.t))
	require.NoError(n.t, err)
	return chain[0]
}

func (n *node) refusal(cert *x509.Certificate) error {
	_, err := n.Authenticate(cert)
	return err
}

func newPublicKey(t *testing.T) crypto.PublicKey {
	key, err := mtls.NewKey()
	require.NoError(t, err)
	return key.Public()
}

func TestJoin_TokenAdmitsOneKey(t *testing.T) {
	n := newNode(t)
	token := n.invite("rack1")
	cert := n.join(token)
	name, err := n.Authenticate(cert)
	require.NoError(t, err)
	require.Equal(t, "rack1", name)

	_, err = n.Join(token, newPublicKey(t))
	require.ErrorIs(t, err, ErrSpent)
	_, err = n.Join(token, cert.PublicKey)
	require.NoError(t, err, "the first reply may have been lost")
}

func TestJoin_RefusesInvalidTokens(t *testing.T) {
	n := newNode(t)
	expired := n.invite("expired")
	n.time = n.time.Add(invitationLifetime)
	replaced, revoked := n.invite("replaced"), n.invite("revoked")
	n.invite("replaced")
	require.NoError(t, n.Revoke("revoked"))
	for i, token := range []Token{expired, replaced, revoked, newNode(t).invite("replaced"), {}} {
		_, err := n.Join(token, newPublicKey(t))
		require.ErrorIs(t, err, ErrSpent, i)
	}
}

func TestJoin_ReplacesTheMachineWithThatName(t *testing.T) {
	n := newNode(t)
	first := n.invite("rack1")
	old := n.join(first)
	second := n.invite("rack1")
	require.NoError(t, n.refusal(old))
	require.NoError(t, n.refusal(n.join(second)))
	require.ErrorIs(t, n.refusal(old), ErrRevoked)
	_, err := n.Join(first, old.PublicKey)
	require.ErrorIs(t, err, ErrSpent)
}

func TestInvite_RefusesOddNames(t *testing.T) {
	n := newNode(t)
	for _, name := range []string{"", "a:b", "-a", "a b", "a\n", strings.Repeat("a", 64)} {
		_, _, err := n.Invite(name)
		require.ErrorIs(t, err, ErrName, name)
	}
}

func TestRenew_OutlastsTheOldCertificate(t *testing.T) {
	n := newNode(t)
	old := n.join(n.invite("rack1"))
	n.time = n.time.Add(certificateLifetime - time.Hour)
	chain, err := n.Renew(old)
	require.NoError(t, err)

	n.time = n.time.Add(2 * time.Hour)
	require.NoError(t, n.refusal(chain[0]))
	_, err = n.Renew(old)
	require.ErrorIs(t, err, ErrCertificate)
}

func TestAuthenticate_RefusesOtherCertificates(t *testing.T) {
	n, other := newNode(t), newNode(t)
	own := n.join(n.invite("rack1"))
	foreign, err := other.Join(other.invite("rack1"), own.PublicKey)
	require.NoError(t, err)
	require.ErrorIs(t, n.refusal(foreign[0]), ErrCertificate)
	require.Error(t, n.refusal(n.ca.Cert))
}

func TestRevoke_LastsThroughARestart(t *testing.T) {
	n := newNode(t)
	spent, open := n.invite("gone"), n.invite("late")
	revoked, kept := n.join(spent), n.join(n.invite("kept"))
	require.NoError(t, n.Revoke("gone"))
	require.ErrorIs(t, n.refusal(revoked), ErrRevoked)
	require.ErrorIs(t, n.Revoke("gone"), ErrUnknown)
	stored, err := os.ReadFile(filepath.Join(n.dir, workersFile))
	require.NoError(t, err)
	require.NotContains(t, string(stored), open.secret)

	n.open(n.dir)
	_, err = n.Renew(revoked)
	require.ErrorIs(t, err, ErrRevoked)
	_, err = n.Join(spent, revoked.PublicKey)
	require.ErrorIs(t, err, ErrSpent)
	require.NoError(t, n.refusal(kept))
	require.NoError(t, n.refusal(n.join(open)))
	require.Len(t, n.List(), 2)
}

func TestOpen_DoesNotReplaceDamagedFiles(t *testing.T) {
	for _, name := range []string{workersFile, caFile} {
		n := newNode(t)
		require.NoError(t, os.WriteFile(filepath.Join(n.dir, name), []byte("{"), 0o600))
		_, err := Open(n.dir, nil, time.Now)
		require.ErrorContains(t, err, name)
	}
}

func TestCredentials_KeepTheirKeyUntilTheyAreStored(t *testing.T) {
	n, dir := newNode(t), filepath.Join(t.TempDir(), "worker")
	_, err := LoadCredentials(dir)
	require.ErrorIs(t, err, os.ErrNotExist)
	first, err := JoiningKey(dir)
	require.NoError(t, err)
	token := n.invite("rack1")
	chain, err := n.Join(token, first.PrivateKey.(crypto.Signer).Public())
	require.NoError(t, err)

	afterCrash, err := JoiningKey(dir)
	require.NoError(t, err)
	_, err = StoreCredentials(dir, afterCrash.PrivateKey, mtls.EncodeCertificates(chain[0]))
	require.ErrorIs(t, err, ErrChain)
	credentials, err := StoreCredentials(dir, afterCrash.PrivateKey, mtls.EncodeCertificates(chain...))
	require.NoError(t, err)
	require.NoFileExists(t, filepath.Join(dir, joiningFile))
	require.Equal(t, "rack1", credentials.Name())
	require.True(t, credentials.IsFrom(token))
	require.False(t, credentials.IsFrom(n.invite("rack1")))
	require.True(t, token.Names(credentials.CA))
	require.False(t, credentials.NeedsRenewal(n.time.Add(renewalAge-time.Hour)))
	require.True(t, credentials.NeedsRenewal(n.time.Add(renewalAge+time.Hour)))
}

func FuzzParseToken(f *testing.F) {
	f.Add(strings.Repeat("a", caDigits) + "." + strings.Repeat("A", secretLength))
	f.Add(".")
	f.Fuzz(func(t *testing.T, text string) {
		if token, err := ParseToken(text); err == nil {
			require.Equal(t, text, token.String())
		}
	})
}
