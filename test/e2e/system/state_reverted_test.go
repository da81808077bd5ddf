package system

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// TestStateReverted reverts the state of a live network with the NATS key of consensus: the last
// layers, to the first layer with ballots, and to the one before it. The layers are applied again,
// with the same state roots, and the network continues.
func TestStateReverted(t *testing.T) {
	needs.Suite(t)
	s, nats, _ := harness.NewWithServers(t)
	s.Start()
	s.Reach(harness.QuickFirst + 5)
	thief := nats.As(contract.ConsensusService)
	for _, to := range []wire.LayerID{harness.QuickFirst + 4, harness.QuickFirst, harness.QuickFirst - 1} {
		before := s.States()
		before = before[:len(before)-2] // the votes for the last ones are still to come
		applied := s.Status().Applied
		_, err := bus.Request(t.Context(), thief, contract.Revert(), contract.RevertRequest{To: to})
		require.NoError(t, err)
		s.Reach(applied + 2)
		require.Equal(t, before, s.States()[:len(before)])
	}
	s.AwaitRecovery()
	s.RequireNoneMalicious()
}
