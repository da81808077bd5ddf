package consensus

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/domain/syncview"
	"github.com/smeshery/smeshery/pkg/layerclock"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
)

// collector exports where the network is by the clock, and where this process is. Metrics
// that only the leader knows are absent elsewhere.
type collector struct {
	s        *Service
	calendar layerclock.Clock

	clock, epoch, perEpoch, seconds, genesis *prometheus.Desc
	leading, beacon, processed, verified     *prometheus.Desc
	inState, identities, lastBlock, waiting  *prometheus.Desc
	final                                    *prometheus.Desc
}

var clockOffset = prometheus.NewDesc("smeshery_consensus_clock_offset_seconds", syncview.OffsetHelp, nil, nil)

// These have the names of go-spacemesh (spec 09 §16).
var (
	tortoiseLayers = prometheus.NewDesc("spacemesh_tortoise_state_layers",
		"The tortoise's highest layer of each kind: last, processed, verified, evicted.", []string{"kind"}, nil)
	tortoiseMode = prometheus.NewDesc("spacemesh_tortoise_mode",
		"0 while the tortoise only verifies the local opinion, 1 while it counts all votes.", nil, nil)
)

func newCollector(s *Service) *collector {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc("smeshery_consensus_"+name, help, labels, nil)
	}
	n := &s.cfg.Network
	return &collector{
		s: s, calendar: n.Clock(),
		clock:     desc("clock_layer", "The current layer according to the clock."),
		epoch:     desc("clock_epoch", "The current epoch according to the clock."),
		perEpoch:  desc("epoch_layers", "Layers per epoch."),
		seconds:   desc("layer_duration_seconds", "Layer duration."),
		genesis:   desc("effective_genesis_layer", "The last layer without ballots."),
		leading:   desc("leading", "1 while this process is the leader."),
		beacon:    desc("beacon_known", "1 if the epoch's beacon is known.", "epoch"),
		processed: desc("processed_layer", "The highest processed layer."),
		verified:  desc("verified_layer", "The tortoise's highest verified layer after the last processed one."),
		final:     desc("final_layer", "The highest layer that the APIs report as final."),
		inState:   desc("in_state_layer", "The highest layer that the state service has applied for consensus."),
		lastBlock: desc("last_block_layer",
			"The highest layer that was applied with a block; 0 if there is none yet."),
		waiting: desc("ballots_waiting_layers",
			"Layers that a ballot has been waiting for its epoch's beacon; 0 if none is waiting."),
		identities: desc("identities", "Identities that propose, vote and take part in hare through this process."),
	}
}

// Describe implements prometheus.Collector.
func (c *collector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		c.clock, c.epoch, c.perEpoch, c.seconds, c.genesis, c.leading, c.beacon, c.processed, c.verified,
		c.final, c.inState, c.identities, clockOffset,
		c.lastBlock, c.waiting, tortoiseLayers, tortoiseMode,
	} {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (c *collector) Collect(ch chan<- prometheus.Metric) {
	put := func(d *prometheus.Desc, v float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	n := &c.s.cfg.Network
	var layer wire.LayerID
	if now := c.s.deps.Now(); !now.Before(c.calendar.Genesis) {
		layer = c.calendar.LayerAt(now)
	}
	epoch := n.Epoch(layer)
	put(c.clock, float64(layer))
	put(c.epoch, float64(epoch))
	put(c.perEpoch, float64(n.LayersPerEpoch))
	put(c.seconds, n.LayerDuration.Seconds())
	put(c.genesis, float64(n.EffectiveGenesis()))
	e := c.s.engine.Load()
	if c.s.candidate != nil {
		put(c.leading, oneIf(e != nil))
	}
	if e == nil {
		return
	}
	st := e.Status()
	put(c.processed, float64(st.Processed))
	put(c.verified, float64(st.LastVerified))
	put(c.final, float64(st.Final))
	put(c.inState, float64(st.InState))
	put(c.lastBlock, float64(st.LastBlock))
	put(c.waiting, float64(st.Waiting))
	votes := e.TortoiseStatus()
	put(tortoiseMode, oneIf(votes.Mode == tortoise.Full))
	for kind, layer := range map[string]wire.LayerID{
		"last": votes.Last, "processed": votes.Processed, "verified": votes.Verified, "evicted": votes.Evicted,
	} {
		put(tortoiseLayers, float64(layer), kind)
	}
	for name, of := range map[string]wire.EpochID{"current": epoch, "next": epoch + 1} {
		_, ok := e.BeaconOf(of)
		put(c.beacon, oneIf(ok), name)
	}
	if c.s.candidate == nil {
		return
	}
	if t := c.s.candidate.leadership.Load(); t != nil {
		put(c.identities, float64(len(t.signer.Identities())))
		put(clockOffset, t.syncView.Offset().Seconds())
	}
}

func oneIf(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
