package interop

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/testnet"
)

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
	require.Equal(t, validations{1_000_002, 3}, validationsOf(testnet.Node{}, page))
	require.Equal(t, validations{7, 4}, validationsOf(testnet.Node{GoSpacemesh: true}, page))
}

func TestReport_FailsWithOneCheck(t *testing.T) {
	r := Report{{Name: "sync", Found: "in 5s"}, {Name: "agreement", Found: "equal", Err: errors.New("layer 9\nnode-2")}}
	require.True(t, r[:1].Passed())
	require.False(t, r.Passed())
	require.Equal(t, "ok      sync          in 5s\nFAILED  agreement     layer 9\n\tnode-2\n", r.Text())
}
