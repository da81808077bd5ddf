package contract

import (
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"
)

// Releases before the syncer send and read only the body.
func TestGossipReply_OlderReleases(t *testing.T) {
	form := GossipStatus().Reply
	for _, r := range []GossipReply{
		{}, {Peers: 3, ATXSynced: true}, {Listening: true, ATXSynced: true}, {Peers: 5, Synced: true, Listening: true, ATXSynced: true},
	} {
		var m nats.Msg
		require.NoError(t, form.Put(&m, &r))
		var same, older GossipReply
		require.NoError(t, form.Get(&m, &same))
		require.Equal(t, r, same)
		require.Len(t, m.Data, 5, "older releases reject more")
		require.NoError(t, form.Get(&nats.Msg{Data: m.Data}, &older))
		require.Equal(t, GossipReply{Peers: r.Peers, Synced: r.Synced, Listening: r.Synced, ATXSynced: r.Synced}, older)
	}
}
