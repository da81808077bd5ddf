package testnet

import (
	"encoding/json"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
)

// go-spacemesh refuses Smeshery's own settings, and Smeshery a node without keys.
func TestPlan_WithGoSpacemesh(t *testing.T) {
	dir := t.TempDir()
	p, err := LoadPlan(t.Context(), dir,
		Options{Preset: "fastnet", Nodes: 2, Identities: 1, GoSpacemesh: "/bin/go-spacemesh"})
	require.NoError(t, err)
	require.NoError(t, p.add(t.Context(), Node{OnlyPeers: []string{p.Nodes[1].address()}}))
	var all [3]struct{ Smeshery, P2P, API, Smeshing section }
	for i := range all {
		raw, err := p.settings(i)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(raw, &all[i]))
	}
	require.Contains(t, all[0].Smeshery, "poet-listener")
	require.Nil(t, all[1].Smeshery)
	require.NotContains(t, all[1].API, "publicservices")
	require.EqualValues(t, 1, all[2].Smeshery["identities"])
	require.Equal(t, false, all[2].Smeshing["smeshing-start"])
	require.Equal(t, []any{p.Nodes[1].address()}, all[2].P2P["bootnodes"])
	require.Equal(t, true, all[2].P2P["disable-dht"])
}

func TestValidations_AreReadFromMetrics(t *testing.T) {
	const page = `# HELP smeshery_gossip_peer_messages_total Messages of peers.
smeshery_gossip_peer_messages_total{outcome="accepted",topic="atx"} 1e+06
smeshery_gossip_peer_messages_total{outcome="accepted",topic="hare3"} 2
smeshery_gossip_peer_messages_total{outcome="ignored",topic="atx"} 9
smeshery_gossip_peer_messages_total{outcome="rejected",topic="atx"} 1
smeshery_gossip_fetched_objects_total{kind="ATXDB",outcome="rejected"} 2
spacemesh_p2p_processed_messages_duration_count{protocol="ax1",result="accept"} 7
spacemesh_p2p_processed_messages_duration_sum{protocol="ax1",result="accept"} 900
spacemesh_p2p_dropped_connections_validation_reject 4
`
	require.Equal(t, validations{1_000_002, 3}, new(Node).validations(page))
	require.Equal(t, validations{7, 4}, (&Node{GoSpacemesh: true}).validations(page))
}

func TestReport_FailsWithOneCheck(t *testing.T) {
	r := Report{{Name: "sync", Found: "in 5s"}, {Name: "agreement", Found: "equal", Err: errors.New("layer 9\nnode-2")}}
	require.True(t, r[:1].Passed())
	require.False(t, r.Passed())
	require.Equal(t, "ok      sync          in 5s\nFAILED  agreement     layer 9\n\tnode-2\n", r.Text())
}
