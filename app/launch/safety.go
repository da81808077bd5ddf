package launch

import (
	"github.com/dustin/go-humanize"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
)

// minPublicBytes is the least data of an identity in a public network. Each identity costs every node disk and memory.
const minPublicBytes = 1 << 30

// harden sets what a network needs beyond the rules of its preset (ADR 0077).
func (n *Network) harden(o *Options) {
	c := n.cfg
	if !c.IsSet("post.post-k3") || o.Checkpoint != "" { // the file of an old node has the old value
		c.Post.K3 = c.Post.K2
	}
	c.Smeshery.PostDistinctFrom = 1 // the first epoch whose ATXs can vote; a restart has a later one
	if o.GoSpacemesh {
		c.Smeshery.PostDistinctFrom = 0
		n.notef("go-spacemesh can join, so a PoST proof may repeat one label. With mainnet's parameters, a cheater " +
			"then gets the full weight and rewards with a thousandth of the data. Nodes of Smeshery can only report " +
			"that. go-spacemesh also ignores the signatures of beacons and the hash of a checkpoint. " +
			"See docs/security.md.")
	}
}

// checkStrength refuses weak PoST parameters if strangers can join, and if they can still be chosen.
func (n *Network) checkStrength(o *Options) error {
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
		c.add("smeshing.smeshing-opts.smeshing-opts-scrypt.n", "%d, so labels are cheap to compute for each proof "+
			"instead of storing them; expected at least %d", p.ScryptN, mainnet.ScryptN)
	}
	share := min(float64(p.LabelsPerUnit)/float64(mainnet.LabelsPerUnit), 1)
	hashes := forecast.Hashes(p.PowDifficulty)
	least := max(share*forecast.Hashes(mainnet.PowDifficulty), 2)
	if hashes < 0.99*least { // deriveUnits rounds
		c.add("post.post-pow-difficulty", "the proof of work is so easy that trying more nonces replaces data; "+
			"expected %.0f hashes for a unit, got %.0f (use larger units, or a lower target)", least, hashes)
	}
	if p.K2 < mainnet.K2 || uint64(p.K1)*uint64(mainnet.K2) > uint64(mainnet.K1)*uint64(p.K2) {
		c.add("post.post-k2", "a proof needs %d labels where a nonce finds %d, so a part of the data is enough; "+
			"expected at least %d for %d", p.K2, p.K1, mainnet.K2, mainnet.K1)
	}
	if p.K3 < p.K2 {
		c.add("post.post-k3", "a node verifies only %d of %d labels, which relies on thousands of nodes; "+
			"remove the setting", p.K3, p.K2)
	}
	return c.found
}
