package consensus

import (
	"context"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
)

// duties are the metrics of the duties of a layer.
type duties struct {
	layer   prometheus.Gauge
	missed  prometheus.Counter
	failed  *prometheus.CounterVec
	seconds *prometheus.HistogramVec
	synced  prometheus.Gauge
	refused *prometheus.GaugeVec
}

func newDuties(r prometheus.Registerer) *duties {
	const prefix = "smeshery_consensus_"
	d := &duties{
		layer: metric.Gauge(r, prefix+"current_layer", "The last layer whose duties were started."),
		missed: metric.Counter(r, prefix+"layers_missed_total",
			"Layers whose duties were skipped because an earlier layer's were still running or the clock jumped."),
		synced: metric.Gauge(r, prefix+"synced", "1 while the node is synced and participating."),
		refused: metric.GaugeVec(r, prefix+"refused_weight_ratio",
			"Share of the network's weight rejected in the last six layers, labeled with the main rule.", "rule"),
		failed: metric.CounterVec(r, prefix+"duties_failed_total", "Layer duties that failed.",
			"duty"),
		seconds: metric.HistogramVec(r, prefix+"duty_seconds", "Duration of a layer's duties.",
			prometheus.ExponentialBuckets(0.001, 2, 15), "duty"),
	}
	for _, duty := range []string{
		"lease", "identities", "follow", "beacon", "hare", "proposals", "eligibilities", "processing",
		"anticipating",
	} {
		d.failed.WithLabelValues(duty)
	}
	return d
}

// runStartupDuties does the duties with which a term can start in the middle of a layer. Hare and
// proposals start with the next one, unless its preround is still to come.
func (t *leadership) runStartupDuties(ctx context.Context) {
	current := t.calendar.LayerAt(t.clock.Now())
	t.runDuty(ctx, current, "identities", t.refreshIdentities)
	t.runDuty(ctx, current, "follow", t.engine.Follow)
	t.runDuty(ctx, current, "beacon", func(ctx context.Context) error { return t.makeStandaloneBeacons(ctx, current) })
	// This term takes part in the current layer, so it needs the proposals that the last leader has stored.
	if current == t.firstLayer {
		t.runDuty(ctx, current, "stored_proposals", func(ctx context.Context) error {
			return errors.Join(t.builder.Resume(ctx, current), t.engine.RestoreProposals(ctx, t.proposals, current))
		})
	}
	t.processingDue.Notify()
	t.dutiesDone.Notify()
}

// runLayers does the duties of each layer at its start, and prepares epochs before they
// begin.
func (t *leadership) runLayers(ctx context.Context, next wire.LayerID) error {
	lastBegan := time.Now()
	for ctx.Err() == nil {
		if at, epoch := t.preparationTime(next); at.Before(t.calendar.Start(next)) {
			if !t.sleepOrJoin(ctx, at) {
				continue
			}
			t.prepare(ctx, epoch)
		}
		if !t.sleepOrJoin(ctx, t.calendar.Start(next)) {
			continue
		}
		current := t.calendar.LayerAt(t.clock.Now())
		if current < next {
			continue // the clock was set back
		}
		if current > next {
			t.metrics.duties.missed.Add(float64(current - next))
			t.health.Event(whySkipped(current-next, t.cfg.Network.LayerDuration, time.Since(lastBegan)))
		}
		lastBegan = time.Now()
		t.doLayerDuties(ctx, current)
		next = current + 1
	}
	return nil
}

// firstDutyLayer is the first layer with duties.
func (t *leadership) firstDutyLayer() wire.LayerID {
	if t.clock.Now().Before(t.calendar.Genesis) {
		return 0
	}
	return t.firstLayer
}

// preparationTime returns when to prepare the epoch that begins with layer next; the start of
// the layer if none does.
func (t *leadership) preparationTime(next wire.LayerID) (time.Time, wire.EpochID) {
	epoch := t.cfg.Network.Epoch(next)
	start := t.calendar.Start(next)
	if next != t.cfg.Network.FirstLayer(epoch) || t.cfg.Network.ActiveSet.Tries == 0 {
		return start, epoch
	}
	return start.Add(-min(t.cfg.Network.ActiveSet.Window, t.cfg.Network.LayerDuration)), epoch
}

// prepare makes the active set and the proofs of an epoch before it begins, with a few
// retries.
func (t *leadership) prepare(ctx context.Context, epoch wire.EpochID) {
	first := t.cfg.Network.FirstLayer(epoch)
	if !t.synced.Load() || first <= t.cfg.Network.EffectiveGenesis() {
		return
	}
	endStep := t.deps.Bus.Work().Begin("preparing an epoch", t.cfg.Network.LayerDuration)
	defer endStep()
	for range t.cfg.Network.ActiveSet.Tries {
		err := t.engine.Follow(ctx)
		if err == nil {
			err = t.builder.Prepare(ctx, first)
		}
		if err == nil || ctx.Err() != nil {
			return
		}
		t.deps.Log.Info("preparing next epoch failed; retrying", telemetry.KeyEpoch, epoch, telemetry.KeyErr, err)
		again := t.clock.Now().Add(t.cfg.Network.ActiveSet.RetryInterval)
		if !again.Before(t.calendar.Start(first)) || t.clock.Until(ctx, again, nil) != nil {
			return
		}
	}
}

var errNotTrusted = errors.New("the layer was skipped, because Postgres had not renewed the leader's lease in time")

// awaitTrust waits for a late renewal of the lease, for as long as proposals are still in time.
func (t *leadership) awaitTrust(ctx context.Context, layer wire.LayerID) bool {
	last := t.calendar.Start(layer).Add(t.cfg.Network.Preround(layer))
	for !t.term.Trusted() {
		again := t.clock.Now().Add(100 * time.Millisecond)
		if again.After(last) || t.clock.Until(ctx, again, nil) != nil {
			return false
		}
	}
	return true
}

// doLayerDuties does a layer's duties in their order. The failure of one does not stop those
// after it.
func (t *leadership) doLayerDuties(ctx context.Context, layer wire.LayerID) {
	endStep := t.beginStep("the duties of a layer")
	defer endStep()
	if err := bus.Notify(t.deps.Bus, contract.LayerTick(), contract.Tick{Layer: layer}); err != nil {
		t.deps.Log.Warn("publishing layer tick failed", telemetry.KeyLayer, layer, telemetry.KeyErr, err)
	}
	t.metrics.duties.layer.Set(float64(layer))
	if !t.awaitTrust(ctx, layer) {
		t.health.Attempt(health.DutyFailed, "lease", errNotTrusted)
		t.deps.Log.Warn("layer skipped: leadership lease not trusted", telemetry.KeyLayer, layer)
		t.metrics.duties.failed.WithLabelValues("lease").Inc()
		return
	}
	t.health.Attempt(health.DutyFailed, "lease", nil)
	ctx, cancel := context.WithTimeout(ctx, 2*t.cfg.Network.LayerDuration)
	defer cancel()
	t.runDuty(ctx, layer, "identities", t.refreshIdentities)
	t.runDuty(ctx, layer, "follow", t.engine.Follow)
	t.noteMissingBeacon(layer)
	t.engine.Certificates.OnLayer(layer)
	t.lastDutyLayer = layer
	t.layerEnded.Notify()
	t.runDuty(ctx, layer, "beacon", func(ctx context.Context) error { return t.makeStandaloneBeacons(ctx, layer) })
	if t.cfg.Standalone && layer > t.cfg.Network.EffectiveGenesis() {
		// Hare takes the committee from this node's own active set. An error occurs
		// again in the duty "proposals", which reports it.
		_ = t.builder.Prepare(ctx, t.cfg.Network.FirstLayer(t.cfg.Network.Epoch(layer)))
	}
	t.runDuty(ctx, layer, "hare", func(ctx context.Context) error { return t.startHare(ctx, layer) })
	t.runDuty(ctx, layer, "proposals", func(ctx context.Context) error { return t.propose(ctx, layer) })
	// A clock that is ahead would delete proposals that are still needed.
	if !t.syncView.Status().ClockDoubted {
		t.runDuty(ctx, layer, "old_proposals", func(ctx context.Context) error {
			return t.engine.DeleteProposals(ctx, layer)
		})
	}
	t.processingDue.Notify()
	t.dutiesDone.Notify()
}

// runDuty runs and times one duty. A failure is only reported, so that the other duties still run.
func (t *leadership) runDuty(ctx context.Context, layer wire.LayerID, name string, f func(context.Context) error) {
	began := time.Now()
	err := f(ctx)
	t.metrics.duties.seconds.WithLabelValues(name).Observe(time.Since(began).Seconds())
	if err == nil || ctx.Err() == nil {
		t.health.Attempt(health.DutyFailed, name, err)
	}
	if err != nil && ctx.Err() == nil {
		t.metrics.duties.failed.WithLabelValues(name).Inc()
		t.deps.Log.Warn("layer duty failed", "duty", name, telemetry.KeyLayer, layer, telemetry.KeyErr, err)
	}
}

// refreshIdentities reads which identities are leased, and by which holder. If that fails the last
// answer stays in use.
func (t *leadership) refreshIdentities(ctx context.Context) error {
	err := t.signer.Refresh(ctx)
	t.beacons.Identities(t.signer.Identities())
	return err
}

// makeStandaloneBeacons makes the beacons that the protocol does not make in a standalone network.
func (t *leadership) makeStandaloneBeacons(ctx context.Context, layer wire.LayerID) error {
	if !t.cfg.Standalone {
		return nil
	}
	first := t.cfg.Network.Epoch(t.cfg.Network.EffectiveGenesis() + 1)
	return t.beacons.Fallbacks(ctx, t.cfg.Network.Genesis.ID(), first, t.cfg.Network.Epoch(layer))
}

// maxMissed limits the missed layers that hare is started for.
const maxMissed = 100

// startHare announces a layer to hare, after the layers that were missed since the last call.
func (t *leadership) startHare(ctx context.Context, layer wire.LayerID) error {
	from := min(t.hareLayer+1, layer)
	if layer > from+maxMissed {
		from = layer - maxMissed
	}
	for l := from; l <= layer; l++ {
		if err := t.hareDriver.OnLayer(ctx, l, t.synced.Load()); err != nil {
			return err
		}
		t.hareLayer = l
	}
	return nil
}
