package launch

import (
	"bytes"
	"cmp"
	"math/big"
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/pkg/network"
)

// scaled is a group of durations that are shares of a layer or of an epoch.
type scaled struct {
	// length returns the length of the layer or of the epoch.
	length func(*config.Config) time.Duration
	// arePauses is set if they are only pauses, which need not fit into anything.
	arePauses bool
	paths     []string
}

func layerOf(c *config.Config) time.Duration { return c.Main.LayerDuration }

func epochOf(c *config.Config) time.Duration {
	return c.Main.LayerDuration * time.Duration(c.Main.LayersPerEpoch)
}

var scaledDurations = []scaled{
	{length: layerOf, paths: []string{"hare3.preround-delay", "hare3.round-duration"}},
	{length: layerOf, arePauses: true, paths: []string{"syncer.interval", "syncer.gossipduration"}},
	{length: epochOf, paths: []string{
		"main.atx-grade-delay", "poet.poet-request-timeout",
		"beacon.beacon-grace-period-duration", "beacon.beacon-proposal-duration",
		"beacon.beacon-first-voting-round-duration", "beacon.beacon-voting-round-duration",
		"beacon.beacon-weak-coin-round-duration",
	}},
	{length: epochOf, arePauses: true, paths: []string{
		"active-set-preparation.window", "active-set-preparation.retry-interval", "main.regossip-atx-interval",
		"poet.retry-delay", "poet.info-cache-ttl", "poet.pow-params-cache-ttl",
		"syncer.atx-sync.epoch-info-request-interval", "syncer.malfeasance-sync.id-request-interval",
	}},
}

func presetOf(name string) (*config.Config, error) {
	c, _, err := config.Resolve(config.Input{Preset: name, Optional: true})
	return c, err
}

// derive adapts the settings that were not set to the layers, the epochs and the units of a new network.
func derive(c *config.Config, goSpacemesh bool) error {
	preset, err := presetOf(c.Preset)
	if err != nil {
		return err
	}
	fastnet, err := presetOf(network.FastnetName)
	if err != nil {
		return err
	}
	deriveUnits(c, preset)
	epoch := float64(c.Main.LayerDuration) * float64(c.Main.LayersPerEpoch) // a Duration could overflow
	if epoch <= 0 || epoch > float64(maxEpoch) {
		return nil // check reports it
	}
	for _, group := range scaledDurations {
		group.apply(c, preset, fastnet)
	}
	derivePhase(c)
	deriveGrace(c, goSpacemesh)
	deriveConsensus(c)
	forgetHistory(c)
	deriveCounts(c, preset, fastnet)
	return nil
}

// apply scales the durations of the preset. Mainnet's shares of a short epoch would be too short for any machine, so
// no duration is shorter than in fastnet, as long as that fits.
func (s *scaled) apply(c, preset, fastnet *config.Config) {
	ratio := func(other *config.Config) float64 { return float64(s.length(c)) / float64(s.length(other)) }
	for _, path := range s.paths {
		if c.IsSet(path) || s.length(c) == s.length(preset) {
			continue
		}
		inPreset := *preset.Duration(path)
		shortest := *fastnet.Duration(path)
		if !s.arePauses {
			shortest = times(shortest, min(ratio(fastnet), 1))
		}
		result := max(times(inPreset, ratio(preset)), shortest)
		*c.Duration(path) = min(result, inPreset)
	}
}

// times rounds, so that people can read the result.
func times(d time.Duration, factor float64) time.Duration {
	d = time.Duration(float64(d) * factor)
	if d >= 10*time.Second {
		return d.Round(time.Second)
	}
	return d.Round(time.Millisecond)
}

// deriveCounts lowers the numbers that are too large for a short epoch, unless they were set. It raises none.
func deriveCounts(c, preset, fastnet *config.Config) {
	layers := c.Main.LayersPerEpoch
	if !c.IsSet("main.tick-size") {
		ticks := float64(preset.Main.TickSize) * float64(epochOf(c)) / float64(epochOf(preset))
		c.Main.TickSize = min(preset.Main.TickSize, max(uint64(ticks), fastnet.Main.TickSize))
	}
	if !c.IsSet("hare-eligibility.eligibility-confidence-param") {
		confidence := &c.HareEligibility.ConfidenceParam
		share := uint64(*confidence) * uint64(layers) / uint64(preset.Main.LayersPerEpoch)
		*confidence = min(*confidence, max(uint32(share), 2), layers-1)
	}
	if !c.IsSet("tortoise.tortoise-delay-layers") {
		c.Tortoise.DelayLayers = min(c.Tortoise.DelayLayers, layers)
	}
	if !c.IsSet("beacon.beacon-sync-weight-units") {
		units := &c.Beacon.SyncWeightUnits
		// A node that syncs learns a beacon from a twentieth of an epoch's ballots.
		*units = min(*units, max(int(layers)*int(c.Main.LayerAverageSize)/20, fastnet.Beacon.SyncWeightUnits))
	}
}

// deriveUnits scales the proof of work with the unit, because each unit needs one.
func deriveUnits(c, preset *config.Config) {
	p := &c.Post
	if !c.IsSet("post.post-max-numunits") {
		p.MaxNumUnits = max(p.MaxNumUnits, p.MinNumUnits)
	}
	c.Smeshing.Opts.NumUnits = p.MinNumUnits
	unitIsSmaller := p.LabelsPerUnit > 0 && p.LabelsPerUnit < preset.Post.LabelsPerUnit
	if c.IsSet("post.post-pow-difficulty") || !unitIsSmaller {
		return
	}
	target := new(big.Int).SetBytes(p.PowDifficulty[:])
	target.Mul(target, new(big.Int).SetUint64(preset.Post.LabelsPerUnit))
	target.Div(target, new(big.Int).SetUint64(p.LabelsPerUnit))
	if target.BitLen() > 8*len(p.PowDifficulty) {
		target.SetBytes(bytes.Repeat([]byte{0xff}, len(p.PowDifficulty)))
	}
	target.FillBytes(p.PowDifficulty[:])
}

// forgetHistory applies from the genesis on what the network of the preset has changed over time. A file cannot
// remove a value of the preset, so each is replaced by one without effect.
func forgetHistory(c *config.Config) {
	hare := &c.Hare3
	tortoise := &c.Tortoise
	if !c.IsSet("hare3.enable-layer") {
		hare.EnableLayer = 0
	}
	hare.ProtocolName = cmp.Or(hare.ProtocolName, network.Mainnet().Hare3.ProtocolName)
	if hare.CommitteeUpgrade != nil && !c.IsSet("hare3.committeeupgrade") {
		hare.CommitteeUpgrade = &config.Upgrade{Size: hare.Committee}
	}
	if len(tortoise.HistoricalWindows) > 0 && !c.IsSet("tortoise.historicalwindowsize") {
		tortoise.HistoricalWindows = []config.Window{{Window: tortoise.WindowSize}}
	}
	// With the minimum of a large network, a few identities would have no ballots in most layers.
	if len(tortoise.MinimalActiveSetWeight) > 0 && !c.IsSet("tortoise.minimalactivesetweight") {
		tortoise.MinimalActiveSetWeight = []config.Weight{{}}
	}
	if !c.IsSet("main.prune-activesets-from") {
		c.Main.PruneActiveSetsFrom = 0
	}
}
