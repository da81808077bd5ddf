package workerport

import (
	"fmt"
	"net"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/post/enrollment"
)

func credentialsIn(t *testing.T, dir string) *enrollment.Credentials {
	credentials, err := enrollment.LoadCredentials(dir)
	require.NoError(t, err)
	return credentials
}

func (n *node) member(dir, token string) *Member {
	m := NewMember(MemberConfig{
		Addresses: n.Addr().String(), Dir: dir, Role: storage, Token: func() (string, error) { return token, nil },
	})
	n.t.Cleanup(m.Close)
	return m
}

func TestMember_FollowsTheCAWithANewKey(t *testing.T) {
	leaked := newSeed()
	n := newReplica(t, leaked)
	c := n.worker("rack1")
	openInvitation := n.invite("rack2")
	stolen := t.TempDir()
	require.NoError(t, os.CopyFS(stolen, os.DirFS(c.dir)))
	thief := n.follow(n.client(stolen))
	for range 2 { // the worker misses one CA
		_, err := n.cfg.Registry.SetCA(newSeed())
		require.NoError(t, err)
	}

	member := n.member(c.dir, "")
	require.NoError(t, member.Refresh(t.Context(), quiet), "it renews")
	require.NoError(t, member.Refresh(t.Context(), quiet), "it uses the new key")
	_, err := n.client(stolen).Settings(t.Context())
	require.ErrorIs(t, err, bus.Forbidden)
	require.Error(t, <-thief)
	n.requireName("rack1", c)
	n.requireName("rack2", n.joinWith(openInvitation))
	_, err = newReplica(t, leaked).client(c.dir).Settings(t.Context())
	require.ErrorContains(t, err, ErrOtherNode.Error())
}

func TestMember_JoinsOnlyWithANewToken(t *testing.T) {
	n, dir := newNode(t), t.TempDir()
	logIn := func(at *node, token string) error {
		_, err := at.member(dir, token).LogIn(t.Context(), quiet)
		return err
	}
	require.ErrorIs(t, logIn(n, ""), ErrNoToken)
	withdrawn := n.invite("rack1").String()
	token := n.invite("rack1").String()
	require.ErrorIs(t, logIn(n, withdrawn), bus.Forbidden)
	require.NoError(t, logIn(n, token))
	first := credentialsIn(t, dir).Leaf
	for _, old := range []string{token, withdrawn, ""} {
		require.NoError(t, logIn(n, old))
		require.Equal(t, first, credentialsIn(t, dir).Leaf)
	}

	restored := newNode(t)
	require.NoError(t, logIn(restored, restored.invite("rack1").String()))
	restored.requireName("rack1", restored.client(dir))
}

func TestMember_WaitsForTheSettings(t *testing.T) {
	n := newNode(t)
	member := n.member(n.worker("rack1").dir, "")
	attempts := 0
	member.cfg.Token = func() (string, error) { // each attempt begins with it
		attempts++
		n.failing.Store(attempts == 1)
		return "", nil
	}
	settings, err := member.AwaitSettings(t.Context(), quiet)
	require.NoError(t, err)
	require.Equal(t, "settings", string(settings))
	require.Greater(t, attempts, 1)
}

func TestClient_LeavesAReplicaThatCannotServe(t *testing.T) {
	seed := newSeed()
	first, second := newReplica(t, seed), newReplica(t, seed)
	dir := first.worker("rack1").dir
	require.NoError(t, second.cfg.Registry.Merge(first.cfg.Registry.Entries()))
	c := worker{NewClient(fmt.Sprintf("127.0.0.1:1,%s,%s", first.Addr(), second.Addr()), dir), dir}
	t.Cleanup(c.Close)
	following := first.follow(c)

	first.failing.Store(true)
	_, err := c.callEncoded(t.Context(), "name", "", nil)
	require.ErrorIs(t, err, bus.Unavailable)
	require.Error(t, <-following)
	require.Eventually(t, func() bool {
		_, err := c.callEncoded(t.Context(), "name", "", nil)
		return err == nil
	}, 20*time.Second, 10*time.Millisecond)
}

func TestMember_WithAFixedToken_WaitsOnlyForItsNode(t *testing.T) {
	n := newNode(t)
	logIn := func(m *Member) error {
		m.cfg.FixedToken = true
		_, err := m.AwaitLogIn(t.Context(), quiet)
		return err
	}
	withdrawn := n.invite("rack1").String()
	token := n.invite("rack1").String()
	require.ErrorIs(t, logIn(n.member(t.TempDir(), "")), ErrNoToken)
	require.ErrorIs(t, logIn(n.member(t.TempDir(), withdrawn)), bus.Forbidden)
	require.ErrorContains(t, logIn(newNode(t).member(t.TempDir(), token)), ErrOtherNode.Error())

	early := n.member(t.TempDir(), token)
	stopped, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	require.NoError(t, stopped.Close())
	addresses := []string{stopped.Addr().String(), stopped.Addr().String(), n.Addr().String()}
	early.cfg.Token = func() (string, error) { // each attempt begins with it
		early.cfg.Addresses = addresses[0]
		addresses = addresses[1:]
		return token, nil
	}
	require.NoError(t, logIn(early))
	require.Empty(t, addresses)
}
