package launch

import (
	"cmp"
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
)

// DefaultDiskSize is the members' largest hard disk, in bytes.
const DefaultDiskSize uint64 = 20e12

const (
	day  = 24 * time.Hour
	week = 7 * day
	// A test network has at most these layers in an epoch, and at most this gap.
	maxTestLayers = 288
	maxTestGap    = 12 * time.Hour
	// maxDefaultLayers leave room for minWindowEpochs in the tortoise's window.
	maxDefaultLayers = maxDefaultWindow / minWindowEpochs
)

// Timing has the length of a new network's epochs, and of their cycle gap.
type Timing struct {
	Layers uint32
	Gap    time.Duration
}

// Timing returns the epoch and the gap of a new network. What the settings do not state is derived from the members'
// largest disk, except in a test network. It fails if the network's units do not suit Options.DiskSize.
func (o *Options) Timing() (Timing, error) {
	c := *o.Config
	preset, err := presetOf(c.Preset)
	if err != nil {
		return Timing{}, err
	}
	deriveUnits(&c, preset)
	short := completeTiming(&c, min(c.Main.LayersPerEpoch, maxTestLayers), maxTestGap)
	params, invalid := c.Params()
	canPlan := invalid == nil && params.LayerDuration > 0 // otherwise check reports the problem
	if !canPlan || !o.isForDisks() {
		return short, nil
	}
	server, err := outlook.AssumedServer(&params.Post, o.diskSize())
	switch {
	case err == nil:
	case o.DiskSize > 0:
		return Timing{}, config.Problems{{Path: "--disk-size", Text: err.Error() + "; see also --unit-size"}}
	default:
		return short, nil
	}
	shortest := server.ShortestTiming(&params.Post)
	gap := shortest.Gap
	if c.IsSet("poet.cycle-gap") {
		gap = min(c.Poet.CycleGap, maxEpoch)
	}
	return completeTiming(&c, layersFor(max(shortest.Epoch, 2*gap), params.LayerDuration), gap), nil
}

// completeTiming uses a number of layers and a gap of at most half the epoch, unless the settings state others.
func completeTiming(c *config.Config, layers uint32, gap time.Duration) Timing {
	if c.IsSet("main.layers-per-epoch") {
		layers = c.Main.LayersPerEpoch
	}
	if c.IsSet("poet.cycle-gap") {
		return Timing{Layers: layers, Gap: c.Poet.CycleGap}
	}
	return Timing{Layers: layers, Gap: min(gap, times(c.Main.LayerDuration*time.Duration(layers), 0.5))}
}

// layersFor returns the layers of an epoch with a minimum length. It rounds up to whole days, and beyond a week to
// whole weeks, so that the gap stays at one time of the day, and on one weekday.
func layersFor(least, layer time.Duration) uint32 {
	step := day
	if least > week {
		step = week
	}
	epoch := (least + step - 1).Truncate(step)
	return uint32(min((epoch-1)/layer+1, max(maxEpoch/layer, 1), maxDefaultLayers))
}

// isForDisks reports whether the members are expected to fill hard disks, unlike those of a test network.
func (o *Options) isForDisks() bool {
	c := o.Config
	hasMainnetPreset := cmp.Or(c.Preset, network.MainnetName) == network.MainnetName
	smallestIdentity := float64(c.Post.LabelsPerUnit) * float64(c.Post.MinNumUnits) * post.LabelSize
	isTest := o.Test || !hasMainnetPreset || smallestIdentity < minPublicBytes
	return o.DiskSize > 0 || !isTest
}

func (o *Options) diskSize() uint64 { return cmp.Or(o.DiskSize, DefaultDiskSize) }
