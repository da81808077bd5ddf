package pool

import (
	"maps"
	"slices"

	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/wire"
)

// proposals has the transactions that proposals of future layers list. Blocks are found
// in their rows; proposals have none here, and are not needed after a restart.
type proposals map[wire.LayerID]map[wire.TransactionID]struct{}

// maxProposed is the most layers, should none be applied for a long time.
const maxProposed = 32

func (p proposals) add(layer wire.LayerID, ids []wire.TransactionID) {
	if p[layer] == nil {
		if len(p) == maxProposed {
			delete(p, slices.Min(slices.Collect(maps.Keys(p))))
		}
		p[layer] = make(map[wire.TransactionID]struct{}, len(ids))
	}
	for _, id := range ids {
		p[layer][id] = struct{}{}
	}
}

// firstLayerOf returns the first layer with a proposal that lists the transaction, 0 if there is
// none.
func (p proposals) firstLayerOf(id wire.TransactionID) (first wire.LayerID) {
	for layer, ids := range p {
		_, listed := ids[id]
		earliest := first == 0 || layer < first
		if listed && earliest {
			first = layer
		}
	}
	return first
}

// dropThrough drops the proposals of applied layers.
func (p proposals) dropThrough(last wire.LayerID) {
	maps.DeleteFunc(p, func(layer wire.LayerID, _ map[wire.TransactionID]struct{}) bool { return layer <= last })
}

// markPacked sets the layer of pending transactions that a proposal lists and no block includes
// (spec 07 §13.6).
func (p proposals) markPacked(snapshots []mempool.Snapshot) {
	for i := range snapshots {
		for j := range snapshots[i].Pending {
			if tx := &snapshots[i].Pending[j]; tx.Layer == 0 {
				tx.Layer = p.firstLayerOf(tx.ID)
			}
		}
	}
}
