package pool

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

func TestProposals_DropTheOldestLayers(t *testing.T) {
	p, id := proposals{}, wire.TransactionID{1}
	for layer := range wire.LayerID(2 * maxProposed) {
		p.add(layer+1, []wire.TransactionID{id})
		p.add(layer+1, []wire.TransactionID{{2}})
	}
	require.Len(t, p, maxProposed)
	require.Equal(t, wire.LayerID(maxProposed+1), p.firstLayerOf(id))
	require.Zero(t, p.firstLayerOf(wire.TransactionID{3}))
	p.dropThrough(2*maxProposed - 1)
	require.Equal(t, wire.LayerID(2*maxProposed), p.firstLayerOf(wire.TransactionID{2}))
}
