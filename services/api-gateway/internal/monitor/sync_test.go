package monitor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
)

func TestSync_ProgressAndRemainingTime(t *testing.T) {
	var v nodeHealth
	var p syncSpeed
	now := time.Unix(1e9, 0)
	after := func(d time.Duration) *pb.Sync {
		now = now.Add(d)
		return p.estimate(v.syncStep(35), now, 5*time.Minute)
	}
	left := func(s *pb.Sync) float64 { return s.Progress.Eta.AsTime().Sub(now).Hours() }
	require.Equal(t, "syncing ATXs: 0", after(0).Text(now))

	v.peers = contract.GossipReply{ListedEpoch: 33, ListedATXs: 5_400_000}
	v.atxs = storedATXs{all: 1_440_000, inListedEpoch: 720_000}
	s := after(time.Hour)
	require.EqualValues(t, 1_440_000+4_680_000+5_400_000, s.Progress.Total, "epoch 34 counts as large as 33")
	require.Equal(t, "syncing ATXs: 1,440,000 of 11,520,000 (12%), 24,000 a minute, about 7 hours left", s.Text(now))

	v.peers, v.layers.Processed, v.layers.Current = contract.GossipReply{ATXSynced: true}, 100, 1000
	require.Nil(t, after(time.Hour).Progress.Eta, "the speed of ATXs is not the speed of layers")
	v.layers.Processed, v.layers.Current = 212, 1012
	require.InDelta(t, 8, left(after(time.Hour)), 0.001, "it gains 100 layers an hour")
	v.layers.Processed, v.layers.Current = 424, 1024
	require.InDelta(t, 3, left(after(time.Hour)), 0.001, "the old speed is forgotten")
	v.layers.Processed, v.layers.Current = 430, 1036
	require.Nil(t, after(time.Hour).Progress.Eta, "it falls behind")

	v.peers.Listening = true
	require.Equal(t, "listening to gossip before participating", after(time.Hour).Text(now))
	v.peers.Synced = true
	require.Nil(t, after(time.Hour))
}
