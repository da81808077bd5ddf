package syncing

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

func TestTally_CountsNoPeerWithoutAList(t *testing.T) {
	done, both := make(chan struct{}), wire.Hash32{1}
	close(done)
	lists := map[peer.ID]*ballotLists{
		peertest.ID(1): {done: done, layers: [][]wire.Hash32{{both}}},
		peertest.ID(2): {done: done, layers: [][]wire.Hash32{{both, {2}}}},
		peertest.ID(3): {done: done, err: peer.ErrUnsupported},
		peertest.ID(4): {done: done, err: new(fetch.PeerError)},
	}
	agreed, holders := agreedBallots(lists, 1)
	require.Equal(t, []wire.Hash32{both}, agreed)
	require.Len(t, holders, 1, "the other ballot is the task of its peer")

	lists[peertest.ID(5)], lists[peertest.ID(6)] = new(ballotLists), new(ballotLists)
	agreed, holders = agreedBallots(lists, 1)
	require.Empty(t, agreed, "slow peers count")
	require.Empty(t, holders)
}
