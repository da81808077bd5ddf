package contract_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/network"
)

func TestStreams_RetainEnoughWithMainnetsTimes(t *testing.T) {
	n := network.Mainnet()
	// An identity has no event between its registration and the end of its next gap.
	events := n.LayerDuration*time.Duration(n.LayersPerEpoch) + n.Poet.CycleGap
	needed := map[string]time.Duration{
		contract.EventsStream: events, contract.PiecesStream: events,
		// A proposal is of use until the preround, and a vote for its round.
		contract.GossipRoundStream: n.Hare3.PreroundDelay + 2*n.Hare3.RoundDuration,
		// It outlasts a restart of gossip. After a longer outage, activation publishes its ATXs again.
		contract.GossipOutStream: 3 * n.LayerDuration,
	}
	require.Positive(t, n.RegossipATXInterval)
	require.Less(t, n.RegossipATXInterval, n.Poet.CycleGap)
	for _, s := range contract.Streams(1) {
		require.Contains(t, needed, s.Name)
		require.GreaterOrEqual(t, s.MaxAge, needed[s.Name], s.Name)
	}
}
