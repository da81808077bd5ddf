package enrollment

import (
	"crypto"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/mtls"
)

const storage = contract.StorageRole

func newSeed() []byte { return []byte(rand.Text() + rand.Text())[:ed25519.SeedSize] }

// node is a registry with a clock that the test sets.
type node struct {
	*Registry
	t    *testing.T
	time time.Time
	seed []byte
}

func newNode(t *testing.T) *node {
	n := &node{t: t, time: time.Now(), seed: newSeed()}
	n.open(t.TempDir())
	return n
}

func (n *node) open(dir string) {
	var err error
	n.Registry, err = Open(dir, n.seed, func() time.Time { return n.time })
	require.NoError(n.t, err)
}

func (n *node) invite(name string) Token {
	token, _, err := n.Invite(Worker{name, storage})
	require.NoError(n.t, err)
	return token
}

func (n *node) join(token Token) *x509.Certificate {
	chain, err := n.Join(token, storage, newPublicKey(n.t))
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
	worker, err := n.Authenticate(cert)
	require.NoError(t, err)
	require.Equal(t, Worker{"rack1", storage}, worker)

	_, err = n.Join(token, storage, newPublicKey(t))
	require.ErrorIs(t, err, ErrSpent)
	_, err = n.Join(token, storage, cert.PublicKey)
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
		_, err := n.Join(token, storage, newPublicKey(t))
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
	require.ErrorIs(t, n.refusal(old), ErrUnlisted)
	_, err := n.Join(first, storage, old.PublicKey)
	require.ErrorIs(t, err, ErrSpent)
}

func TestInvite_RefusesOddNames(t *testing.T) {
	n := newNode(t)
	for _, name := range []string{"", "a:b", "a/gpu", "-a", "a b", "a\n", strings.Repeat("a", 64)} {
		_, _, err := n.Invite(Worker{name, storage})
		require.ErrorIs(t, err, ErrName, name)
	}
}

func TestRenew_OutlastsTheOldCertificate(t *testing.T) {
	n := newNode(t)
	old := n.join(n.invite("rack1"))
	n.time = n.time.Add(certificateLifetime - time.Hour)
	chain, err := n.Renew(old, old.PublicKey)
	require.NoError(t, err)

	n.time = n.time.Add(2 * time.Hour)
	require.NoError(t, n.refusal(chain[0]))
	require.ErrorIs(t, n.refusal(old), ErrCertificate)
}

func TestAuthenticate_RefusesOtherCertificates(t *testing.T) {
	n, other := newNode(t), newNode(t)
	own := n.join(n.invite("rack1"))
	foreign, err := other.Join(other.invite("rack1"), storage, own.PublicKey)
	require.NoError(t, err)
	require.ErrorIs(t, n.refusal(foreign[0]), ErrCertificate)
	require.Error(t, n.refusal(n.currentCA().Cert))
}

func TestRevoke_LastsThroughARestart(t *testing.T) {
	n := newNode(t)
	spent, open := n.invite("gone"), n.invite("late")
	revoked, kept := n.join(spent), n.join(n.invite("kept"))
	require.NoError(t, n.Revoke("gone"))
	require.ErrorIs(t, n.refusal(revoked), ErrRevoked)
	require.ErrorIs(t, n.Revoke("kept/storage"), ErrName)
	stored, err := os.ReadFile(filepath.Join(n.dir, workersFile))
	require.NoError(t, err)
	require.NotContains(t, string(stored), open.secret)

	n.open(n.dir)
	_, err = n.Renew(revoked, revoked.PublicKey)
	require.ErrorIs(t, err, ErrRevoked)
	_, err = n.Join(spent, storage, revoked.PublicKey)
	require.ErrorIs(t, err, ErrSpent)
	require.NoError(t, n.refusal(kept))
	require.NoError(t, n.refusal(n.join(open)))
	require.Len(t, n.List().Workers, 2)
	require.Equal(t, []string{"gone"}, n.List().Revoked)
}

func TestOpen_DoesNotReplaceDamagedFiles(t *testing.T) {
	for _, name := range []string{workersFile, caFile} {
		n := newNode(t)
		require.NoError(t, os.WriteFile(filepath.Join(n.dir, name), []byte("{"), 0o600))
		_, err := Open(n.dir, n.seed, time.Now)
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
	chain, err := n.Join(token, storage, first.PrivateKey.(crypto.Signer).Public())
	require.NoError(t, err)

	afterCrash, err := JoiningKey(dir)
	require.NoError(t, err)
	_, err = StoreCredentials(dir, afterCrash.PrivateKey, mtls.EncodeCertificates(chain[0]))
	require.ErrorIs(t, err, ErrChain)
	credentials, err := StoreCredentials(dir, afterCrash.PrivateKey, mtls.EncodeCertificates(chain...))
	require.NoError(t, err)
	require.NoFileExists(t, filepath.Join(dir, joiningFile))
	require.Equal(t, "rack1", credentials.Worker().Name())
	require.True(t, credentials.IsFrom(token))
	require.False(t, credentials.IsFrom(n.invite("rack1")))
	require.Equal(t, token.CAName(), CAName(credentials.CA))
	require.False(t, credentials.NeedsRenewal(n.time.Add(renewalAge-time.Hour)))
	require.True(t, credentials.NeedsRenewal(n.time.Add(renewalAge+time.Hour)))
}

func TestJoin_WrongRoleSpendsNoToken(t *testing.T) {
	n := newNode(t)
	token := n.invite("rack1")
	_, err := n.Join(token, contract.GPURole, newPublicKey(t))
	require.ErrorIs(t, err, ErrRole)
	n.join(token)
}

func TestRevoke_LastsInAllRolesUntilAdmit(t *testing.T) {
	n := newNode(t)
	old := n.join(n.invite("rack1"))
	gpuToken, _, err := n.Invite(Worker{"rack1", contract.GPURole})
	require.NoError(t, err)
	require.ErrorIs(t, n.Admit("rack1"), ErrNotRevoked)
	require.NoError(t, n.Revoke("rack1"))
	for _, role := range contract.WorkerRoles() {
		_, _, err := n.Invite(Worker{"rack1", role})
		require.ErrorIs(t, err, ErrRevoked, role)
	}

	require.NoError(t, n.Admit("rack1"))
	require.Zero(t, n.List())
	token := n.invite("rack1")
	require.ErrorIs(t, n.refusal(old), ErrUnlisted)
	_, err = n.Join(gpuToken, contract.GPURole, newPublicKey(t))
	require.ErrorIs(t, err, ErrSpent)
	require.NoError(t, n.refusal(n.join(token)))
}

func TestRevoke_NeedsNeitherAnInvitationNorTheDisk(t *testing.T) {
	n := newNode(t)
	require.NoError(t, os.RemoveAll(n.dir))
	require.Error(t, n.Revoke("rack1"))
	_, _, err := n.Invite(Worker{"rack1", storage})
	require.ErrorIs(t, err, ErrRevoked)
}

// laggingReplica has the list as it is now, and a clock that makes its changes the latest.
func (n *node) laggingReplica() *node {
	other := &node{t: n.t, time: n.time.Add(time.Hour), seed: n.seed}
	other.open(n.t.TempDir())
	require.NoError(n.t, other.Merge(n.Entries()))
	return other
}

func (n *node) renewWithNewKey(old *x509.Certificate) *x509.Certificate {
	_, err := n.SetCA(newSeed())
	require.NoError(n.t, err)
	chain, err := n.Renew(old, newPublicKey(n.t))
	require.NoError(n.t, err)
	return chain[0]
}

func TestMerge_JoinDoesNotUndoARevocation(t *testing.T) {
	n := newNode(t)
	n.join(n.invite("rack1"))
	other := n.laggingReplica()
	require.NoError(t, n.Revoke("rack1"))
	replacedPod := other.join(other.invite("rack1"))
	require.NoError(t, n.Merge(other.Entries()))
	require.ErrorIs(t, n.refusal(replacedPod), ErrRevoked)
	require.NoError(t, n.Admit("rack1"))
	require.ErrorIs(t, n.refusal(replacedPod), ErrUnlisted)
}

func TestMerge_RenewalDoesNotUndoAJoin(t *testing.T) {
	n := newNode(t)
	stolen := n.join(n.invite("rack1"))
	other := n.laggingReplica()
	n.time = n.time.Add(time.Second)
	honest := n.join(n.invite("rack1"))
	renewed := other.renewWithNewKey(stolen)
	require.NoError(t, n.Merge(other.Entries()))
	require.ErrorIs(t, n.CheckListed(renewed), ErrUnlisted)
	require.NoError(t, n.refusal(honest))
}

func TestRenew_OldKeyWorksUntilTheNewOneIsUsed(t *testing.T) {
	n := newNode(t)
	old := n.join(n.invite("rack1"))
	_, err := n.Renew(old, newPublicKey(t))
	require.ErrorIs(t, err, ErrKeyChange)
	lost := n.renewWithNewKey(old)
	require.False(t, n.CompleteRenewal(old))
	next := n.renewWithNewKey(old)
	require.True(t, n.CompleteRenewal(next))
	require.NoError(t, n.refusal(next))
	require.ErrorIs(t, n.refusal(old), ErrUnlisted)
	require.ErrorIs(t, n.refusal(lost), ErrUnlisted)
}

func TestSetCA_OldKeyOfTheCAAdmitsNobody(t *testing.T) {
	n := newNode(t)
	switchedOff := n.join(n.invite("rack1"))
	leaked := n.currentCA()
	n.seed = newSeed()
	n.open(n.dir)
	require.NoError(t, n.refusal(switchedOff))
	forged, err := leaked.Issue(Worker{"rack1", storage}.template("", switchedOff.NotAfter), newPublicKey(t))
	require.NoError(t, err)
	require.ErrorIs(t, n.refusal(forged), ErrUnlisted)
	require.NotContains(t, n.TrustOf(contract.GPURole).Peers, mtls.Fingerprint(leaked.Cert))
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
