package launch

import (
	"errors"
	"fmt"
	"math/bits"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	maxEpoch = 365 * 24 * time.Hour
	// A round of hare needs minRound to sign, send and validate its messages on one machine, and internetRound
	// across the internet.
	minRound      = 100 * time.Millisecond
	internetRound = 2 * time.Second
	// minGracePeriod is the least time to register at a PoET, which also means to sign, send and validate a message.
	minGracePeriod = minRound
	// The smallest member has one hard disk and memberCores.
	memberCores = 4
	// maxNoProof is the highest chance that none of all nonces has a proof.
	maxNoProof = 0.01
	// slowPoETLeafRate is the leaves in a second of a slow core; the fastest make 78,000 (spec 03 §20).
	slowPoETLeafRate = 10_000
)

// checker finds parameters with which nodes start, but the network would not work.
type checker struct {
	*network.Params
	found config.Problems
}

func (c *checker) add(path, format string, args ...any) {
	c.found = append(c.found, config.Problem{Path: path, Text: fmt.Sprintf(format, args...)})
}

func (c *checker) epoch() time.Duration { return c.LayerDuration * time.Duration(c.LayersPerEpoch) }

// check returns config.Problems for the settings of a member.
func check(member *config.Config, p *network.Params) error {
	c := &checker{Params: p}
	if float64(p.LayerDuration)*float64(p.LayersPerEpoch) > float64(maxEpoch) {
		c.add("main.layers-per-epoch", "%d layers of %v are more than a year, and the first rewards take two epochs",
			p.LayersPerEpoch, p.LayerDuration)
		return c.found
	}
	var refusedByNode config.Problems
	if err := member.Check(); err != nil && !errors.As(err, &refusedByNode) {
		return err
	}
	c.found = refusedByNode
	nodeStarts := len(refusedByNode) == 0
	if p.LayerDuration > 0 {
		c.hare()
	}
	c.tortoise()
	if nodeStarts && c.Poet.GracePeriod < minGracePeriod {
		c.add("poet.grace-period", "%v, so a PoET round would start before identities have registered for it; "+
			"set it to at least several seconds", c.Poet.GracePeriod)
	}
	canProve := nodeStarts && c.checkSmallestIdentity()
	if canProve {
		for _, s := range member.Schedules().All {
			c.schedule(s)
		}
	}
	if len(c.found) > 0 {
		return c.found
	}
	return nil
}

func (c *checker) hare() {
	if !c.Hare3.Enable && !c.Hare4.Enable {
		c.add("hare3.enable", "no hare version is enabled, so the network would produce no blocks")
	}
	for name, h := range map[string]*network.HareParams{"hare3": &c.Hare3, "hare4": &c.Hare4} {
		switch {
		case !h.Enable:
		case h.IterationsLimit == 0 || h.Leaders == 0:
			c.add(name+".leaders", "%d leaders and %d iterations, so the network would produce no blocks; "+
				"expected at least 1 of each", h.Leaders, h.IterationsLimit)
		case h.RoundDuration < minRound:
			c.add("main.layer-duration", "%s has rounds of %v in layers of %v, but its messages need at least %v; "+
				"make layers longer, or set %[1]s.round-duration in a --config file",
				name, h.RoundDuration, c.LayerDuration, minRound)
		case h.Busy() > c.LayerDuration:
			c.add("main.layer-duration", "%s waits %v for proposals and then has rounds of %v, so a block takes %v, "+
				"but a layer is only %v; make layers longer, or set %[1]s.preround-delay and %[1]s.round-duration "+
				"lower in a --config file",
				name, h.PreroundDelay, h.RoundDuration, h.Busy(), c.LayerDuration)
		}
	}
}

// tortoise checks what go-spacemesh requires at its start (spec 06).
func (c *checker) tortoise() {
	t := &c.Tortoise
	if t.Hdist < t.Zdist {
		c.add("tortoise.tortoise-hdist", "%d, expected at least tortoise-zdist, %d", t.Hdist, t.Zdist)
	}
	if t.WindowSize == 0 {
		c.add("tortoise.tortoise-window-size", "0, expected 1 or more")
	}
}

// checkSmallestIdentity reports whether the smallest identity can exist and prove. If not, it adds the problem.
func (c *checker) checkSmallestIdentity() bool {
	high, labels := bits.Mul64(c.Post.LabelsPerUnit, uint64(c.Post.MinNumUnits))
	// A proof selects K2 of the labels, and each has the chance K1 to their number.
	switch least := 4 * uint64(max(c.Post.K1, c.Post.K2)); {
	case high > 0 || labels >= 1<<56:
		c.add("post.post-labels-per-unit", "the smallest identity would have more than an exbibyte; set --unit-size")
	case labels < least:
		c.add("post.post-labels-per-unit", "the smallest identity has %d labels of %d bytes, but proofs need %d; "+
			"set --unit-size or --min-units higher", labels, post.LabelSize, least)
	case uint64(c.Post.K2)*uint64(post.IndexBits(labels)) > 8*wire.MaxPostIndices:
		c.add("post.post-k2", "a proof with %d labels does not fit in the %d bytes that an ATX allows; lower it",
			c.Post.K2, wire.MaxPostIndices)
	case c.Post.K2 > c.Post.K1 && forecast.New(c.Post).Proof(post.NumNonces).FurtherPass > maxNoProof:
		c.add("post.post-k2", "a proof needs %d labels, but a nonce finds only about %d, "+
			"so identities would often find no proof; lower it, or set --post-k1 higher", c.Post.K2, c.Post.K1)
	default:
		return true
	}
	return false
}

// smallestProof returns the time within which the smallest member almost always proves the smallest identity.
func smallestProof(p *network.PostParams) time.Duration {
	return forecast.New(*p).Best(forecast.Server{
		CPU:   forecast.CPU{Cores: memberCores, HashRate: forecast.AssumedHashRate, ScanRate: forecast.AssumedScanRate},
		Disks: []forecast.Disk{{Rate: forecast.AssumedReadRate, Units: []uint32{p.MinNumUnits}}},
	}).Safe
}

// schedule checks that the smallest identity proves within the gap, that its ATX is early enough to count, and that a
// PoET round makes at least one tick.
func (c *checker) schedule(s schedule.Schedule) {
	gapPath := "poet.cycle-gap"
	shiftPath := "poet.phase-shift"
	which := ""
	if s.Name != schedule.Default {
		gapPath = "--poet"
		shiftPath = "--poet"
		which = s.Name + ": "
	}
	units := c.Post.MinNumUnits
	proof := smallestProof(&c.Post)
	if overhead := (forecast.Schedule{Gap: s.CycleGap}).Overhead(); proof+overhead > s.CycleGap {
		c.add(gapPath, "%sproofs do not fit in the cycle gap of %v: the smallest identity has %d units of %s, "+
			"and a disk with %s/s and %d cores need %v to prove them, so it would earn only every other epoch; "+
			"make the gap or the epoch longer, or set --unit-size or --min-units lower",
			which, s.CycleGap, units, humanize.IBytes(c.Post.LabelsPerUnit*post.LabelSize),
			humanize.Bytes(uint64(forecast.AssumedReadRate)), memberCores, proof.Round(time.Second))
		return
	}
	// Nodes grade an ATX by its age (spec 06 §5.1), and the bootstrap server needs it a layer before its epoch.
	published := max(s.PhaseShift-s.CycleGap+proof, 0)
	due := c.epoch() - max(4*c.ATXGradeDelay, c.LayerDuration)
	if published >= due {
		c.add(shiftPath, "%sATXs are published %v after the start of an epoch, but count for the next one only until "+
			"%v; lower the phase shift or main.atx-grade-delay, or add layers to the epoch",
			which, published.Round(time.Second), due)
	}
	if round := c.epoch() - s.CycleGap; round.Seconds()*slowPoETLeafRate < float64(c.TickSize) {
		c.add("main.tick-size", "%sa PoET round of %v may produce less than one tick of %d leaves, "+
			"and ATXs without ticks have no weight; lower it, or make the gap shorter", which, round, c.TickSize)
	}
}

// advise adds notes about the risks of valid parameters.
func (n *Network) advise() {
	p := &n.Params
	if d := p.Hare3.RoundDuration; d < internetRound && !n.services.Private {
		n.notef("Hare's rounds of %v are enough for one site, but may be too short for nodes across the internet.", d)
	}
	if p.Beacon.RoundsNumber == 0 {
		n.notef("The network does not run the beacon protocol, so every epoch depends on the bootstrap server.")
	}
	hasOneMachine := n.services.SecondHost == "" && n.services.public
	if hasOneMachine && len(p.RuleVersions) > 0 {
		n.notef("The network pauses if the machine that runs its services is down for long; see --second-host.")
	}
	hasDefaultHost := n.services.Host == DefaultHost && n.services.Release == ""
	if hasDefaultHost && n.services.loopback() {
		n.notef("The services have addresses on %s, so only nodes on this machine can join; see --host.", DefaultHost)
	}
}
