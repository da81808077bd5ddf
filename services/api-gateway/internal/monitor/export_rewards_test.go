package monitor

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestExportRewards_HasEachLocalRewardOnceInOrder(t *testing.T) {
	const layers = 2500 // more than two queries
	db := seed(t, network.Mainnet())
	db.step(time.Now(), activation.StepStopped, 0, "", "a.key", "b.key", "c.key")
	db.exec(`INSERT INTO state.rewards (node_id, layer, coinbase, total_reward, layer_reward)
		SELECT sha256(name::bytea), layer, substr(sha256(''), 1, 24), 2, 1
		FROM unnest('{a.key,b.key,c.key,foreign.key}'::text[]) AS name, generate_series(1, $1::int) AS layer`, layers)
	owners, err := db.monitorAt(time.Now()).owners(t.Context(), nil)
	require.NoError(t, err)
	ids := owners.IDs()
	require.Len(t, ids, 3)

	for between, count := range map[state.Range]int{{To: layers}: layers, {From: 7, To: 1031}: 1025, {From: 9}: 0} {
		var all []wire.Reward
		require.NoError(t, state.ExportRewardsOf(t.Context(), db.reader, ids, between, func(page []wire.Reward) error {
			require.LessOrEqual(t, len(page), 2000)
			all = append(all, page...)
			return nil
		}))
		require.Len(t, slices.Compact(all), len(ids)*count)
		require.True(t, slices.IsSortedFunc(all, func(a, b wire.Reward) int { return cmp.Compare(a.Layer, b.Layer) }))
	}
}

func TestListPeers_DescribesTheOldestConnections(t *testing.T) {
	list := describeHost(&contract.HostReply{ID: "self", Known: []string{"/ip4/10.0.0.1"}, Peers: []contract.HostPeer{
		{ID: "new", Connections: []contract.HostConnection{{Address: "c", Age: time.Second}}},
		{ID: "old", Connections: []contract.HostConnection{{Address: "a", Age: time.Hour}, {Address: "b"}}},
	}}, nil)
	require.Equal(t, []string{"/ip4/10.0.0.1/p2p/self"}, list.Addresses)
	require.Equal(t, []string{"a", "c"}, slicesx.Map(list.Peers, func(p **pb.Peer) string { return (*p).Address }))
}
