package engine

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/layerclock"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// core is what the parts of an engine share: the tortoise with the ATXs that it counts, under one lock (ADR 0009).
type core struct {
	params  network.Params
	genesis wire.LayerID
	clock   layerclock.Clock
	deps    Deps

	// mu guards all pure state of the engine. It is not held across I/O.
	mu       sync.RWMutex
	tortoise *tortoise.Tortoise
	index    *Index
	// awaited are the certified blocks that are not stored yet. Only a committee can add one.
	awaited map[wire.LayerID]wire.BlockID
	// processed is the last processed layer, for readers without the lock.
	processed atomic.Uint32

	// feeding serialises the reading of the feed of blocks, and guards the last row that was read.
	feeding    sync.Mutex
	blocksRead int64
}

// current is the clock's layer.
func (c *core) current() wire.LayerID { return c.clock.LayerAt(c.deps.Now()) }

// checkStarted fails for layers of the future: the tortoise allocates memory for every layer up
// to the highest one.
func (c *core) checkStarted(layer wire.LayerID) error {
	if current := c.current(); layer > current {
		return bus.Errorf(bus.BadRequest, "layer %d has not started, the current layer is %d", layer, current)
	}
	return nil
}

// emitTx adds events to the outbox.
func (c *core) emitTx(ctx context.Context, tx db.Queries, bodies ...events.Body) error {
	out := make([]contract.Outgoing, 0, len(bodies))
	for _, body := range bodies {
		o, err := events.New(contract.ConsensusService, c.deps.Now(), "", body)
		if err != nil {
			return err
		}
		out = append(out, o)
	}
	return tx.Emit(ctx, out...)
}

// TortoiseStatus returns the progress of counting votes.
func (c *core) TortoiseStatus() tortoise.Status {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.tortoise.Status()
}

// evict drops the ATXs of epochs that the tortoise dropped. The lock is held.
func (c *core) evict(effects tortoise.Effects) {
	for _, epoch := range effects.DroppedEpochs {
		c.index.drop(epoch + 1)
	}
}

// onHareOutput registers an output with the tortoise. The last one counts; a repeat
// changes nothing.
func (c *core) onHareOutput(layer wire.LayerID, id wire.BlockID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.awaited, layer)
	c.tortoise.OnHareOutput(layer, id)
}

// onCertified is onHareOutput for a fetched certificate. It waits for the block, which the tortoise
// would otherwise vote against (spec 06 §9.6, §11.7).
func (c *core) onCertified(layer wire.LayerID, id wire.BlockID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.awaited[layer] = id
	c.adoptAwaited(layer)
}

// adoptAwaited registers a layer's certified output if its block is stored. The lock is held.
func (c *core) adoptAwaited(layer wire.LayerID) {
	if id, ok := c.awaited[layer]; ok && (wire.IsZero(id) || c.tortoise.HasBlock(layer, id)) {
		delete(c.awaited, layer)
		c.tortoise.OnHareOutput(layer, id)
	}
}

// unknown adds blocks that the tortoise does not report: those whose layers did not change, and certified ones for
// which this node would still vote.
func (c *core) unknown(missing []wire.BlockID) []wire.BlockID {
	c.mu.RLock()
	defer c.mu.RUnlock()
	missing = slices.Concat(missing, c.tortoise.Unknown(maxMissing))
	for layer, id := range c.awaited {
		if layer+wire.LayerID(c.params.Tortoise.Hdist) > c.current() {
			missing = append(missing, id)
		}
	}
	seen := make(map[wire.BlockID]bool)
	return slices.DeleteFunc(missing, func(id wire.BlockID) (again bool) {
		again = seen[id]
		seen[id] = true
		return again
	})
}
