package launch

import (
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/pkg/network"
)

// The presets assume thousands of nodes, of which most are always online. These defaults are for a network of five
// machines (docs/design/consensus.md).
const (
	// committeeSeats still have a majority in each round when a third of the weight is offline.
	committeeSeats = 800
	// The tortoise's window is twice the partition that must heal. In short layers, two weeks would cost too much CPU
	// time, so it is then as many epochs.
	windowTime      = 14 * 24 * time.Hour
	windowEpochs    = 14
	minWindowEpochs = 2
	// maxDefaultWindow is a quarter of the layers on which a ballot can vote. The rest is left for pauses.
	maxDefaultWindow = 1 << 15
)

// derivePhase ends the gap a quarter of an epoch before the epoch does. An outage at either end of the gap then leaves
// time to publish. The epochs of fastnet are too short for that.
func derivePhase(c *config.Config) {
	roundStart := 0.75
	if c.Preset == network.FastnetName {
		roundStart = 0.5
	}
	if !c.IsSet("poet.phase-shift") {
		c.Poet.PhaseShift = times(epochOf(c), roundStart)
	}
}

// deriveGrace lets identities register in nearly the whole gap. With the rules of go-spacemesh the height of an ATX
// matters, so identities there first wait for the ATXs of others.
func deriveGrace(c *config.Config, goSpacemesh bool) {
	p := &c.Poet
	share := 11.0 / 12
	if goSpacemesh {
		share = 1.0 / 3
	}
	if !c.IsSet("poet.grace-period") {
		p.GracePeriod = times(p.CycleGap, share)
	}
	if !c.IsSet("poet.positioning-atx-selection-timeout") {
		p.PositioningATXSelectionTimeout = times(p.GracePeriod, 0.8)
	}
}

// deriveConsensus sets the committee of hare and the window of the tortoise.
func deriveConsensus(c *config.Config) {
	if !c.IsSet("hare3.committee") {
		c.Hare3.Committee = committeeSeats
	}
	if c.IsSet("tortoise.tortoise-window-size") {
		return
	}
	epoch := uint64(c.Main.LayersPerEpoch)
	affordable := max(windowEpochs*epoch, uint64(c.Tortoise.WindowSize))
	wanted := max(uint64(windowTime/c.Main.LayerDuration), minWindowEpochs*epoch)
	c.Tortoise.WindowSize = uint32(min(wanted, affordable, maxDefaultWindow))
}
