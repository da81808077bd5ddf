package hare_test

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/hare"
)

func TestCandidates_AreTheIdentitiesWithSeats(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, network.Mainnet(), 1, 64)
		n, oracle := c.nodes[0], c.oracle()
		seat := eligibility.Seat{Layer: c.genesis + 1, Round: 5, Committee: 16}
		var all, winners []wire.NodeID
		for _, id := range c.ids {
			s := seat
			s.Node, s.Proof = id.node, vrf.Prove(id.seed, eligibility.Message(beacon, s.Round, s.Layer))
			count, err := oracle.Count(s)
			require.NoError(t, err)
			all = append(all, id.node)
			if count > 0 {
				winners = append(winners, id.node)
			}
		}
		require.NotEmpty(t, winners)
		require.Less(t, len(winners), len(all)/2)
		require.Equal(t, winners, hare.Candidates(t.Context(), n, oracle, beacon, seat, all))

		unknown := seat
		unknown.Layer += wire.LayerID(3 * c.params.LayersPerEpoch)
		require.Equal(t, all, hare.Candidates(t.Context(), n, oracle, beacon, unknown, all), "without an active set")
		n.noSigner = true
		require.Equal(t, all, hare.Candidates(t.Context(), n, oracle, beacon, seat, all), "without draws")
	})
}
