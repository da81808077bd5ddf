package engine

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
)

// TortoiseStatus returns the progress of counting votes.
func (e *Engine) TortoiseStatus() tortoise.Status {
	e.mu.RLock()
	defer e.mu.RUnlock()
	return e.tortoise.Status()
}

// evict drops the ATXs of epochs that the tortoise dropped. The caller holds mu.
func (e *Engine) evict(effects tortoise.Effects) {
	for _, epoch := range effects.DroppedEpochs {
		e.index.dropBefore(epoch + 1)
	}
}

// onHareOutput registers an output with the tortoise. The last one counts; a repeat
// changes nothing.
func (e *Engine) onHareOutput(layer wire.LayerID, id wire.BlockID) {
	e.mu.Lock()
	defer e.mu.Unlock()
	delete(e.awaited, layer)
	e.tortoise.OnHareOutput(layer, id)
}

// onCertified is onHareOutput for a fetched certificate. It waits for the block, which the tortoise
// would otherwise vote against (spec 06 §9.6, §11.7).
func (e *Engine) onCertified(layer wire.LayerID, id wire.BlockID) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.awaited[layer] = id
	e.adoptAwaited(layer)
}

// adoptAwaited registers a layer's certified output if its block is stored. The caller holds mu.
func (e *Engine) adoptAwaited(layer wire.LayerID) {
	id, ok := e.awaited[layer]
	if !ok {
		return
	}
	if wire.IsZero(id) || e.tortoise.HasBlock(layer, id) {
		delete(e.awaited, layer)
		e.tortoise.OnHareOutput(layer, id)
	}
}

// blocksToFetch returns the blocks that the state is missing, the other blocks that the tortoise only knows from votes,
// and the awaited blocks for which this node would still vote. Each block is listed once.
func (e *Engine) blocksToFetch(missing []wire.BlockID) []wire.BlockID {
	e.mu.RLock()
	defer e.mu.RUnlock()
	all := slices.Concat(missing, e.tortoise.Unknown(maxMissing))
	for layer, id := range e.awaited {
		if layer+wire.LayerID(e.params.Tortoise.Hdist) > e.currentLayer() {
			all = append(all, id)
		}
	}
	var distinct []wire.BlockID
	seen := make(map[wire.BlockID]bool)
	for _, id := range all {
		if !seen[id] {
			seen[id] = true
			distinct = append(distinct, id)
		}
	}
	return distinct
}
