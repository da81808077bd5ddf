package pool

import (
	"maps"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// listed has the transactions that the proposals and blocks of layers list, until these layers are applied. It is lost
// in a restart, which only causes transactions to be proposed twice.
type listed map[wire.LayerID]map[wire.TransactionID]struct{}

// maxListedLayers is the most layers, should none be applied for a long time.
const maxListedLayers = 32

func (l listed) add(layer wire.LayerID, ids []wire.TransactionID) {
	if l[layer] == nil {
		if len(l) == maxListedLayers {
			delete(l, slices.Min(slices.Collect(maps.Keys(l))))
		}
		l[layer] = make(map[wire.TransactionID]struct{}, len(ids))
	}
	for _, id := range ids {
		l[layer][id] = struct{}{}
	}
}

// firstLayerOf returns the first layer that lists the transaction, 0 if there is none.
func (l listed) firstLayerOf(id wire.TransactionID) (first wire.LayerID) {
	for layer, ids := range l {
		_, found := ids[id]
		earliest := first == 0 || layer < first
		if found && earliest {
			first = layer
		}
	}
	return first
}

// dropThrough drops the layers that are applied.
func (l listed) dropThrough(last wire.LayerID) {
	maps.DeleteFunc(l, func(layer wire.LayerID, _ map[wire.TransactionID]struct{}) bool { return layer <= last })
}
