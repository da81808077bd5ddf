package launch

import (
	"fmt"

	"github.com/dustin/go-humanize"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
)

// minPublicBytes is the least data of an identity in a public network. Each identity costs every node disk and memory.
const minPublicBytes = 1 << 30

const scryptNPath = "smeshing.smeshing-opts.smeshing-opts-scrypt.n"

// harden sets what a network needs beyond the rules of its preset (docs/design/consensus.md).
func (n *Network) harden(o *Options) {
	c := n.cfg
	if !c.IsSet("post.post-k3") || o.Checkpoint != "" { // the file of an old node has the old value
		c.Post.K3 = c.Post.K2
	}
	if o.GoSpacemesh {
		c.Smeshery.RuleVersions = nil
		n.notef(costOfGoSpacemesh)
		return
	}
	if !c.IsSet("beacon.beacon-rounds-number") || o.Checkpoint != "" { // the settings refuse any other choice
		c.Beacon.RoundsNumber = 0
	}
	if o.Checkpoint == "" { // a restart gets a later epoch, once its calendar is known
		c.Smeshery.RuleVersions = config.RuleVersions{1: network.LatestRules} // the first epoch whose ATXs can vote
	}
}

const costOfGoSpacemesh = `go-spacemesh can join, so the network has no strict rules. One participant can then:
  - get the full weight with a thousandth of the data, by repeating one label in its PoST proof
  - get the full weight with three quarters of the data, by trying 256 times with one proof of work
  - get ten times the weight, with a private PoET that runs for ten epochs
  - take half of the rewards with a twentieth of the weight, by drawing eight times and choosing its slots
  - empty each layer with less than a hundredth of the weight, by claiming a false state
  - give a false beacon to go-spacemesh nodes, and leave them without a hare committee
Smeshery nodes can only report these attacks. go-spacemesh also ignores beacon signatures and checkpoint
hashes. See docs/security.md.`

// checkGoSpacemesh refuses labels that go-spacemesh would verify wrongly. It checks proofs of malfeasance with the
// scrypt N of mainnet, so with any other N it accepts each honest ATX as a proof against its identity.
func (n *Network) checkGoSpacemesh(o *Options) error {
	expected := network.Mainnet().Post.ScryptN
	if !o.GoSpacemesh || o.Test || n.Params.Post.ScryptN == expected {
		return nil
	}
	return config.Problems{{
		Path: scryptNPath,
		Text: fmt.Sprintf("%d, which lets anyone make go-spacemesh cancel any identity; "+
			"expected %d for --allow-go-spacemesh, or --test if the network's coins have no value",
			n.Params.Post.ScryptN, expected),
	}}
}

// checkStrength refuses weak PoST parameters if untrusted peers can join, and if they can still be chosen.
func (n *Network) checkStrength(o *Options) error {
	if err := n.checkGoSpacemesh(o); err != nil {
		return err
	}
	weak := weaknesses(&n.Params.Post)
	mustBeStrong := n.services.public && !o.Test && o.Checkpoint == ""
	switch {
	case len(weak) == 0:
	case mustBeStrong:
		return append(weak, config.Problem{
			Path: "--test", Text: "missing: the network has a public address; add this flag if its coins have no value",
		})
	default:
		n.notef("These parameters are safe only for a test:\n%v", weak)
	}
	return nil
}

// weaknesses compares parameters with the parameters of mainnet, the only ones that were exposed to attackers.
func weaknesses(p *network.PostParams) config.Problems {
	c := new(checker)
	mainnet := network.Mainnet().Post
	if size := p.LabelsPerUnit * uint64(p.MinNumUnits) * post.LabelSize; size < minPublicBytes {
		c.add("post.post-labels-per-unit", "an identity needs only %s, so one disk can flood all nodes with ATXs; "+
			"expected at least %s (--unit-size, --min-units)", humanize.IBytes(size), humanize.IBytes(minPublicBytes))
	}
	if p.ScryptN < mainnet.ScryptN {
		c.add(scryptNPath, "%d, so labels are cheap to compute for each proof "+
			"instead of storing them; expected at least %d", p.ScryptN, mainnet.ScryptN)
	}
	share := min(float64(p.LabelsPerUnit)/float64(mainnet.LabelsPerUnit), 1)
	hashes := forecast.Hashes(p.PowDifficulty)
	least := max(share*forecast.Hashes(mainnet.PowDifficulty), 2)
	if hashes < 0.99*least { // deriveUnits rounds
		c.add("post.post-pow-difficulty", "the proof of work is so easy that trying more nonces replaces data; "+
			"expected %.0f hashes per unit, got %.0f (use larger units, or a lower target)", least, hashes)
	}
	if p.K2 < mainnet.K2 || uint64(p.K1)*uint64(mainnet.K2) > uint64(mainnet.K1)*uint64(p.K2) {
		c.add("post.post-k2", "a proof needs %d labels where a nonce finds %d, so storing part of the data is "+
			"enough; expected at least %d for %d", p.K2, p.K1, mainnet.K2, mainnet.K1)
	}
	if p.K3 < p.K2 {
		c.add("post.post-k3", "a node verifies only %d of %d labels, which relies on thousands of nodes; "+
			"remove the setting", p.K3, p.K2)
	}
	return c.found
}
