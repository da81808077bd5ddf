package network

import (
	"time"

	"github.com/smeshery/smeshery/pkg/wire"
)

// busyRounds: hare has its output 7 rounds after the preround if its first iteration succeeds
// (spec 05 §6.2). One more is for the block and its certificate.
const busyRounds = 8

// Busy returns the time from the start of a layer until its block is certified, if the first iteration succeeds.
func (h *HareParams) Busy() time.Duration { return h.PreroundDelay + busyRounds*h.RoundDuration }

// UntilGracefulShutdown returns the time until work can move to another process without missing a
// proposal or hare's output; 0 if it can now. That is in the first quarter of what hare leaves of
// a layer, so that the successor has the rest to recover (docs/design/services.md).
func (p *Params) UntilGracefulShutdown(now time.Time) time.Duration {
	layer := p.Clock().LayerAt(now)
	hare := &p.Hare3
	if p.Hare4.Enable && layer >= p.Hare4.EnableLayer {
		hare = &p.Hare4
	}
	opens := hare.Busy()
	closes := opens + (p.LayerDuration-opens)/4
	switch at := now.Sub(p.Clock().Start(layer)); {
	case layer < p.EffectiveGenesis() || opens >= p.LayerDuration:
		return 0 // no moment is better than another
	case at < opens:
		return opens - at
	case at < closes:
		return 0
	default:
		return p.LayerDuration - at + opens
	}
}

// Preround returns for how long after the layer's start hare accepts proposals.
func (p *Params) Preround(layer wire.LayerID) time.Duration {
	h := p.Hare4
	inHare4Layers := layer >= h.EnableLayer && layer < h.DisableLayer
	if h.Enable && inHare4Layers {
		return h.PreroundDelay
	}
	return p.Hare3.PreroundDelay
}
