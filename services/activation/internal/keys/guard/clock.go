package guard

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxSkew is how far the clock of a service that requests a signature may be ahead of the guard's.
const maxSkew = 3 * time.Second

// currentLayer returns the current layer, and its epoch.
func (g *Guard) currentLayer() (wire.LayerID, wire.EpochID) { return g.layerAt(g.deps.Now()) }

func (g *Guard) layerAt(t time.Time) (wire.LayerID, wire.EpochID) {
	layer := g.cfg.Network.Clock().LayerAt(t)
	return layer, g.cfg.Network.Epoch(layer)
}

// awaitSlots waits for the next layer if it begins within maxSkew, and an item is for it.
func (g *Guard) awaitSlots(ctx context.Context, items []Item) error {
	now := g.deps.Now()
	layer, epoch := g.layerAt(now)
	wait := g.cfg.Network.Clock().Start(layer + 1).Sub(now)
	if wait > maxSkew {
		return nil
	}
	for _, item := range items {
		slot := item.Request.Slot()
		beginsWithNextLayer := slot.After(layer, epoch) && !slot.After(layer+1, g.cfg.Network.Epoch(layer+1))
		if beginsWithNextLayer {
			return actor.Sleep(ctx, wait)
		}
	}
	return nil
}

// refuseVotesUntilNow closes the current layer for this process: it may have been signed in records that are lost. No
// later layer can have been, since nothing is signed ahead of the clock.
func (g *Guard) refuseVotesUntilNow() {
	layer, _ := g.currentLayer()
	g.doubtedLayer.Store(max(g.doubtedLayer.Load(), uint32(layer))) // the clock may have been set back
}

// reopenFutureLayers ends the doubt about layers that have not begun. A clock that was ahead has caused it.
func (g *Guard) reopenFutureLayers() {
	doubted := g.doubtedLayer.Load()
	if layer, _ := g.currentLayer(); doubted > uint32(layer) {
		g.doubtedLayer.CompareAndSwap(doubted, uint32(layer))
	}
}

// mayBeLostVote reports whether a vote may have been signed in records that are lost. An ATX is worth an epoch, so its
// worker asks the network instead.
func (g *Guard) mayBeLostVote(s signing.Slot) bool {
	layer := wire.LayerID(g.doubtedLayer.Load())
	isVote := s.Kind != signing.SlotATX && s.Kind != signing.SlotMarriage
	return isVote && !s.After(layer, g.cfg.Network.Epoch(layer))
}

// confirmationCovers reports whether an operator's confirmation at a time in microseconds covers a signature.
func (g *Guard) confirmationCovers(since int64, s *Sighting) bool {
	switch at := time.UnixMicro(since); {
	case s.Slot.Kind == signing.SlotATX:
		return !s.Gossiped
	case at.After(g.deps.Now()): // the command's clock was ahead
		return g.mayBeLostVote(s.Slot)
	default:
		return !s.Slot.After(g.layerAt(at))
	}
}
