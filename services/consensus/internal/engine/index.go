package engine

import (
	"github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
)

// tortoiseIndex gives the tortoise access to the ATX cache. The engine's lock is held.
type tortoiseIndex struct{ cache *atxcache.Cache }

// ATX implements tortoise.ATXIndex.
func (x tortoiseIndex) ATX(target wire.EpochID, id wire.ATXID) (tortoise.ATX, bool) {
	entry := x.cache.Epoch(target).Get(&id)
	if entry == nil {
		return tortoise.ATX{}, false
	}
	return countedATX(entry), true
}

// Heights implements tortoise.ATXIndex.
func (x tortoiseIndex) Heights(target wire.EpochID) []uint64 {
	heights := make([]uint64, 0, x.cache.Epoch(target).Len())
	for entry := range x.cache.Epoch(target).All {
		if !entry.Malicious() {
			heights = append(heights, entry.Height())
		}
	}
	return heights
}

func countedATX(entry *atxcache.Entry) tortoise.ATX {
	return tortoise.ATX{Node: entry.NodeID, Weight: entry.Weight, Height: entry.Height()}
}

func cacheEntry(a *activation.ATX) atxcache.Entry {
	entry := atxcache.Entry{ID: a.ID, NodeID: a.Node, Weight: a.Weight, BaseHeight: a.BaseHeight, Nonce: a.VRFNonce}
	entry.SetHeight(a.Height())
	return entry
}

// votingATX is what the validation of a ballot needs of an ATX.
func votingATX(entry *atxcache.Entry) proposal.ATX {
	return proposal.ATX{Node: entry.NodeID, Weight: entry.Weight, Nonce: entry.Nonce}
}

// weights caches the weights of active sets. The oldest is evicted first, so that peers
// cannot fill the memory.
type weights struct {
	known map[wire.Hash32]uint64
	order []wire.Hash32
}

// maxWeights is defined in spec 06 §7.4.
const maxWeights = 10_000

func newWeights() weights { return weights{known: make(map[wire.Hash32]uint64)} }

func (w *weights) get(hash wire.Hash32) (uint64, bool) {
	weight, ok := w.known[hash]
	return weight, ok
}

func (w *weights) put(hash wire.Hash32, weight uint64) {
	if _, known := w.known[hash]; known {
		return
	}
	if len(w.order) == maxWeights {
		delete(w.known, w.order[0])
		w.order = w.order[1:]
	}
	w.known[hash] = weight
	w.order = append(w.order, hash)
}
