package test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
)

// TestStateReverted reverts the state of a live network with the NATS key of consensus: the last
// layers, to the first layer with ballots, and to the one before it. The layers are applied again,
// with the same state roots, and the network continues.
func TestStateReverted(t *testing.T) {
	s, nats, _ := newOuterServers(t)
	s.start()
	s.reach(quickFirst + 5)
	thief := nats.as(contract.ConsensusService)
	for _, to := range []wire.LayerID{quickFirst + 4, quickFirst, quickFirst - 1} {
		before := s.states()
		before = before[:len(before)-2] // the votes for the last ones are still to come
		applied := s.status().Applied
		_, err := bus.Request(t.Context(), thief, contract.Revert(), contract.RevertRequest{To: to})
		require.NoError(t, err)
		s.reach(applied + 2)
		require.Equal(t, before, s.states()[:len(before)])
	}
	s.heal()
	require.Zero(t, s.malicious())
}
