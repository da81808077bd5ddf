package hare

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	protocol "github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/wire"
)

// spawn runs slow work outside of the driver's goroutine.
func (d *Driver) spawn(f func(context.Context)) { d.tasks.Spawn(func() { f(d.ctx) }) }

// applyEffects carries out the effects of a core, except Publish, which only signed messages have.
func (d *Driver) applyEffects(v *version, effects []protocol.Effect) {
	for _, effect := range effects {
		switch e := effect.(type) {
		case protocol.Prove:
			d.provideSeats(v, e)
		case protocol.Sign:
			d.sign(v, e)
		case protocol.Fetch:
			d.fetch(v, e)
		case protocol.WeakCoin:
			d.deps.Metrics.reached(stageCoin)
			d.enqueueCoin(e)
		case protocol.Result:
			d.deps.Metrics.reached(stageResult)
			d.deps.Log.Info("hare output agreed", telemetry.KeyLayer, e.Layer, "proposals", len(e.Proposals))
			d.deps.Results.Enqueue(e.Layer, e.Proposals)
			if a := v.preparations[e.Layer]; a != nil {
				a.decided = true
			}
		case protocol.Equivocation:
			d.deps.Log.Warn("hare equivocation detected", telemetry.KeySmesher, e.Node)
			d.spawn(func(ctx context.Context) { d.deps.Node.ReportMalfeasance(ctx, e.Proof) })
		case protocol.AddLayer:
			d.deps.Metrics.reached(stageStarted)
			d.deps.HareLayers.Add(e.Layer)
		case protocol.RemoveLayer:
			d.deps.HareLayers.Remove(e.Layer)
		case protocol.Ended:
			d.deps.Metrics.ended(e.Err)
			if e.Err != nil {
				d.deps.Log.Warn("hare failed", telemetry.KeyLayer, e.Layer, telemetry.KeyErr, e.Err)
			}
			v.cancelPreparation(e.Layer)
			d.prepareNext(e.Layer)
		}
	}
}

func (d *Driver) enqueueCoin(e protocol.WeakCoin) {
	select {
	case d.coins <- e:
	default:
		d.deps.Log.Warn("weak coin dropped: queue full", telemetry.KeyLayer, e.Layer)
	}
}

// storeCoins stores weak coins in order.
func (d *Driver) storeCoins() {
	for {
		select {
		case <-d.ctx.Done():
			return
		case e := <-d.coins:
			d.storeCoin(e)
		}
	}
}

func (d *Driver) storeCoin(e protocol.WeakCoin) {
	for range coinTries {
		_, err := d.deps.Node.ImportLayer(d.ctx, contract.LayerData{Layer: e.Layer, Coin: &e.Coin})
		if err == nil {
			return
		}
		d.deps.Log.Warn("storing weak coin failed; retrying", telemetry.KeyLayer, e.Layer, telemetry.KeyErr, err)
		if actor.Sleep(d.ctx, coinPause) != nil {
			return
		}
	}
}

// surroundings provides what the cores read (protocol.Surroundings).
type surroundings struct{ *Driver }

// VerifyHare implements protocol.Surroundings.
func (s surroundings) VerifyHare(id wire.NodeID, body []byte, sig wire.EdSignature) bool {
	return s.validating.signedAs(id, body, sig) || s.deps.Node.VerifyHare(id, body, sig)
}

// IsMalicious implements protocol.Surroundings.
func (s surroundings) IsMalicious(id wire.NodeID) bool { return s.deps.Node.IsMalicious(id) }

// LocalProposals implements protocol.Surroundings.
func (s surroundings) LocalProposals(layer wire.LayerID) []protocol.LocalProposal {
	return s.deps.Proposals.local(layer)
}

// Selection implements protocol.Surroundings (spec 05 §7).
func (s surroundings) Selection(layer wire.LayerID, identities []wire.NodeID) protocol.Selection {
	epoch := s.epoch(layer)
	out := protocol.Selection{LocalHeights: s.deps.Node.Heights(epoch, identities)}
	for _, p := range s.deps.Proposals.layer(layer) {
		entry, indexed := s.deps.Node.ATX(epoch, p.ATX)
		out.Candidates = append(out.Candidates, protocol.Candidate{
			ID: p.ID, ATX: p.ATX, Malicious: p.Flagged || s.deps.Node.IsMalicious(p.Smesher),
			Beacon: p.Beacon, Indexed: indexed, BaseHeight: entry.BaseHeight,
			Weight: float64(entry.Weight) * float64(p.Proofs) / float64(max(p.Slots, 1)),
			Claim:  s.deps.Node.Claim(epoch, p.ATX, p.Slots),
		})
	}
	if len(out.Candidates) > wire.MaxHareProposals {
		s.deps.Log.Warn("proposals exceed a hare message; the lightest are left out", telemetry.KeyLayer, layer,
			"count", len(out.Candidates), "limit", wire.MaxHareProposals)
	}
	return out
}
