package enrollment

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestServers_FollowTheLifeOfAServer(t *testing.T) {
	n := newNode(t)
	requireServer := func(access Access, isExpected bool) {
		t.Helper()
		require.Equal(t, map[string]Server{"rack1": {access, isExpected}}, Servers(n.Entries(), n.time))
	}
	token := n.invite("rack1")
	requireServer(Invited, true)
	n.join(token)
	requireServer(Joined, false)
	n.invite("rack1")
	requireServer(Joined, false)
	require.NoError(t, n.Revoke("rack1"))
	requireServer(Revoked, true)
	require.NoError(t, n.Admit("rack1"))
	requireServer(NeedsInvitation, true)
	n.invite("rack1")
	requireServer(Invited, true)
	n.time = n.time.Add(2 * invitationLifetime)
	requireServer(NeedsInvitation, false)
	n.join(n.invite("rack1"))
	requireServer(Joined, false)
}
