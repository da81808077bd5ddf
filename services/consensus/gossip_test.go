package consensus

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestFullList_IsRequestedUntilAReplicaHasThePeer(t *testing.T) {
	t.Parallel()
	memory := bus.NewMemory()
	gossip, err := memory.Connect(contract.GossipService, bus.Deps{})
	require.NoError(t, err)
	defer gossip.Close()
	var requests atomic.Int32
	_, err = bus.Serve(t.Context(), gossip, contract.RequestFullList(), bus.Queue{Length: 2},
		func(_ context.Context, m contract.PeerMessage) ([]byte, error) {
			switch n := requests.Add(1); {
			case m.Peer == "failing":
				return nil, errUnavailable
			case m.Peer == "connected" && n == 3:
				return []byte("list"), nil
			}
			return nil, bus.Errorf(bus.NotFound, "peer is not connected")
		})
	require.NoError(t, err)
	l := newLeader(t, memory)
	list, err := l.requestFullList(t.Context(), "connected", wire.Hash32{1})
	require.NoError(t, err)
	require.Equal(t, "list", string(list))

	for peer, expected := range map[string]int32{"gone": fullListAttempts, "failing": 1} {
		requests.Store(0)
		_, err = l.requestFullList(t.Context(), peer, wire.Hash32{1})
		require.Error(t, err)
		require.Equal(t, expected, requests.Load(), peer)
	}
}
