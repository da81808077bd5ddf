package consensus

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
)

// setSync applies gossip's status. What is validated changes at once, and join does the rest.
func (t *leadership) setSync(status contract.GossipReply) {
	t.syncView.Set(status)
	t.statusArrived.Notify()
	status = t.syncView.Status()
	synced := status.Synced
	listening := status.Synced || status.Listening
	t.listening.Store(listening)
	t.beacons.SetSync(synced, listening)
	t.metrics.duties.synced.Set(oneIf(synced))
	if t.synced.Load() == synced {
		return
	}
	t.engine.Oracle.SetSynced(synced)
	t.synced.Store(synced)
	if synced {
		t.becameSynced.Notify()
	}
}

// sleepOrJoin reports whether the time has come. It returns earlier if ctx ends, or after it has joined
// the current layer.
func (t *leadership) sleepOrJoin(ctx context.Context, at time.Time) bool {
	if t.clock.Until(ctx, at, t.becameSynced.C()) != nil {
		return false
	}
	if !t.clock.Now().Before(at) {
		return true
	}
	t.join(ctx)
	return false
}

// join does what is still possible in the current layer and epoch when the node has become synced.
// After hare's preround a session would lack its first messages, and a proposal would earn nothing.
func (t *leadership) join(ctx context.Context) {
	defer t.dutiesDone.Notify()
	defer t.processingDue.Notify()
	layer := t.calendar.LayerAt(t.clock.Now())
	takesPart := t.synced.Load() && t.term.Trusted()
	if layer <= t.cfg.Network.EffectiveGenesis() || !takesPart {
		return
	}
	endStep := t.beginStep("joining a layer")
	defer endStep()
	// The next layer has its own duties.
	ctx, cancel := context.WithTimeout(ctx, t.calendar.Start(layer+1).Sub(t.clock.Now()))
	defer cancel()
	t.runDuty(ctx, layer, "identities", t.refreshIdentities)
	t.runDuty(ctx, layer, "follow", t.engine.Follow)
	if layer == t.lastDutyLayer && t.beforePreround(layer) {
		t.runDuty(ctx, layer, "hare", func(ctx context.Context) error { return t.startHare(ctx, layer) })
		t.runDuty(ctx, layer, "proposals", func(ctx context.Context) error { return t.propose(ctx, layer) })
	} else if _, known := t.engine.BeaconOf(t.cfg.Network.Epoch(layer)); known {
		t.runDuty(ctx, layer, "eligibilities", func(ctx context.Context) error { return t.builder.Prepare(ctx, layer) })
	}
}
