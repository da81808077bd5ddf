package config

import (
	"fmt"
	"strings"
	"time"

	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

func (c *checker) epochs() {
	layer := c.Main.LayerDuration
	layers := c.Main.LayersPerEpoch
	if layer <= 0 {
		c.add("main.layer-duration", "%v, expected more than 0", layer)
	}
	if layers == 0 || layers >= 1<<24 {
		c.add("main.layers-per-epoch", "%d layers, expected 1 to 16777215", layers)
	}
	seats := eligibility.Params{LayersPerEpoch: max(layers, 1), Confidence: c.HareEligibility.ConfidenceParam}
	if seats.Validate() != nil {
		c.add("hare-eligibility.eligibility-confidence-param",
			"confidence param should be smaller than layers per epoch: %d, and an epoch has %d layers; "+
				"set --eligibility-confidence-param lower, or --layers-per-epoch higher",
			c.HareEligibility.ConfidenceParam, layers)
	}
	if c.Main.TickSize == 0 {
		c.add("main.tick-size", "0, expected 1 or more")
	}
	if hrp := c.Main.NetworkHRP; hrp == "" || strings.ToLower(hrp) != hrp {
		c.add("main.network-hrp", "%q, expected a lower-case address prefix, such as sm", hrp)
	}
}

// hare checks that both versions of hare can terminate in time.
func (c *checker) hare() {
	for i, h := range []*Hare{&c.Hare3, &c.Hare4} {
		name := fmt.Sprintf("hare%d", 3+i)
		if !h.Enable {
			continue
		}
		if h.RoundDuration <= 0 || h.PreroundDelay < 0 {
			c.add(name+".round-duration", "rounds of %v after %v; expected a positive duration and no negative delay",
				h.RoundDuration, h.PreroundDelay)
			continue
		}
		if h.DisableLayer <= h.EnableLayer {
			c.add(name+".disable-layer", "disabled layer (%d) must be larger than enabled (%d)",
				h.DisableLayer, h.EnableLayer)
		}
		p := hare.Params{HareParams: h.params()}
		end := p.RoundStart(wire.IterRound{Iter: p.IterationsLimit, Round: wire.Hardlock})
		allowed := time.Duration(c.Tortoise.Zdist) * c.Main.LayerDuration
		if h == &c.Hare3 && end > allowed {
			c.add("main.layer-duration", "hare terminates later (%v) than expected (%v): %d iterations of rounds of "+
				"%v after %v do not fit into %d layers; "+
				"make layers longer, or set hare3.round-duration, hare3.preround-delay or hare3.iterations-limit "+
				"lower in a --config file",
				end, allowed, p.IterationsLimit, h.RoundDuration, h.PreroundDelay, c.Tortoise.Zdist)
		}
		if h.Committee == 0 {
			c.add(name+".committee", "0, expected 1 or more")
		}
	}
}

// beacon checks that the beacon protocol fits into an epoch. Without a beacon the next
// epoch has no ballots.
func (c *checker) beacon() {
	layer := c.Main.LayerDuration
	layers := c.Main.LayersPerEpoch
	invalidEpoch := layer <= 0 || layers == 0 || layers >= 1<<24
	if invalidEpoch {
		return // reported by epochs
	}
	b := &c.Beacon
	for name, d := range map[string]time.Duration{
		"proposal-duration": b.ProposalDuration, "first-voting-round-duration": b.FirstVotingRoundDuration,
		"voting-round-duration": b.VotingRoundDuration, "weak-coin-round-duration": b.WeakCoinRoundDuration,
	} {
		if d <= 0 {
			c.add("beacon.beacon-"+name, "%v, expected more than 0", d)
		}
	}
	p, _ := c.beaconParams() // Params reports invalid fractions
	takes := p.Duration()
	if epoch := layer * time.Duration(layers); takes >= epoch {
		c.add("main.layers-per-epoch",
			"the beacon takes %v, but an epoch of %d layers of %v is only %v: use more or longer layers, "+
				"or lower the durations in the beacon section in a --config file", takes, layers, layer, epoch)
	}
}

// strictBeacons checks that a network with the strict rules takes its beacons from bootstrap servers
// (docs/design/consensus.md).
func (c *checker) strictBeacons() {
	params := c.protocol()
	from := params.RuleVersions.StrictFrom()
	if from == 0 || c.Beacon.RoundsNumber == 0 || params.LayersPerEpoch == 0 {
		return
	}
	params.Restored = wire.LayerID(c.Recovery.Layer)
	firstWithBallots := params.Epoch(params.EffectiveGenesis() + 1)
	switch {
	case from <= firstWithBallots:
		c.add("beacon.beacon-rounds-number", "%d, but a network with the strict rules does not run the beacon "+
			"protocol; set it to 0, and specify the network's bootstrap server in bootstrap.bootstrap-url",
			c.Beacon.RoundsNumber)
	case c.Bootstrap.URL == "" && !c.Main.Standalone:
		c.add("bootstrap.bootstrap-url", "missing: the strict rules disable the beacon protocol, "+
			"so the beacons of epoch %d and later come from a bootstrap server; set the URL of the network's server",
			from)
	}
}

func (c *checker) post() {
	low := c.Post.MinNumUnits
	high := c.Post.MaxNumUnits
	if low == 0 || low > high {
		c.add("post.post-min-numunits", "%d, expected 1 to post-max-numunits, %d", low, high)
	}
	units := c.Smeshing.Opts.NumUnits
	unitsInRange := units >= low && units <= high
	if c.Smeshing.Start && !unitsInRange {
		c.add("smeshing.smeshing-opts.smeshing-opts-numunits", "%d units, expected %d to %d on this network",
			units, low, high)
	}
	if c.Post.LabelsPerUnit == 0 {
		c.add("post.post-labels-per-unit", "0, expected 1 or more")
	}
	if c.Post.K2 == 0 || c.Post.K1 == 0 {
		c.add("post.post-k2", "k1 and k2 must be at least 1")
	}
	if s := c.Smeshing.Opts.Scrypt.N; s < 2 || s&(s-1) != 0 {
		c.add("smeshing.smeshing-opts.smeshing-opts-scrypt.n", "%d, expected a power of two", s)
	}
	if n := c.Smeshing.ProvingOpts.Nonces; n%post.NoncesPerGroup != 0 || n > post.NumNonces {
		c.add("smeshing.smeshing-proving-opts.smeshing-opts-proving-nonces", "%d, expected a multiple of %d up to %d",
			n, post.NoncesPerGroup, post.NumNonces)
	}
}

func (c *checker) epoch() time.Duration {
	return c.Main.LayerDuration * time.Duration(min(c.Main.LayersPerEpoch, 1<<24))
}

func (c *checker) poet() {
	epoch := c.epoch()
	gap := c.Poet.CycleGap
	shift := c.Poet.PhaseShift
	if gap >= epoch {
		c.add("poet.cycle-gap", "%v, but an epoch is only %v: no time is left for PoET rounds", gap, epoch)
	}
	if gap <= 0 {
		c.add("poet.cycle-gap", "%v, expected more than 0: identities need time between two PoET rounds", gap)
	}
	if shift < 0 || shift >= epoch {
		c.add("poet.phase-shift", "%v, expected 0 or more and less than an epoch, %v", shift, epoch)
	}
	grace := c.Poet.GracePeriod
	fillsGap := gap > 0 && grace >= gap
	if grace < 0 || fillsGap {
		c.add("poet.grace-period", "%v, expected 0 or more and less than the cycle gap, %v", grace, gap)
	}
	if c.Main.Standalone && len(c.Schedules().Usable()) == 0 {
		c.add("main.poet-servers", "empty, so identities cannot register; omit it to run a PoET in this network")
	}
	for i, p := range c.Main.PoetServers {
		if !isHTTPURL(p.Address) {
			c.add("main.poet-servers", "address %d is %q, expected a URL such as https://poet.example", i, p.Address)
		}
	}
}
