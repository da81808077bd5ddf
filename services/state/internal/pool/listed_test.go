package pool

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

func TestListed_DropsTheOldestLayers(t *testing.T) {
	p, id := listed{}, wire.TransactionID{1}
	for layer := range wire.LayerID(2 * maxListedLayers) {
		p.add(layer+1, []wire.TransactionID{id})
		p.add(layer+1, []wire.TransactionID{{2}})
	}
	require.Len(t, p, maxListedLayers)
	require.Equal(t, wire.LayerID(maxListedLayers+1), p.firstLayerOf(id))
	require.Zero(t, p.firstLayerOf(wire.TransactionID{3}))
	p.dropThrough(2*maxListedLayers - 1)
	require.Equal(t, wire.LayerID(2*maxListedLayers), p.firstLayerOf(wire.TransactionID{2}))
}
