package atx

import (
	"fmt"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
)

// PostParams returns the PoST parameters of a network.
func PostParams(n *network.Params) post.Params {
	return post.Params{
		MinNumUnits: n.Post.MinNumUnits, MaxNumUnits: n.Post.MaxNumUnits,
		LabelsPerUnit: n.Post.LabelsPerUnit,
		K1:            n.Post.K1, K2: n.Post.K2, K3: n.Post.K3,
		PowDifficulty: n.Post.PowDifficulty,
		Scrypt:        post.Scrypt{N: uint64(n.Post.ScryptN), R: 1, P: 1},
	}
}

// PostRules describes the parameters that decide whether a PoST proof is valid. With others, an ATX can be a proof of
// malfeasance against its own identity (spec 04 §15.2). Databases store the text, so its format must not change.
func PostRules(n *network.Params) string {
	p := &n.Post
	return fmt.Sprintf("k1 %d, k2 %d, %d to %d units of %d labels, scrypt N %d, pow difficulty %x",
		p.K1, p.K2, p.MinNumUnits, p.MaxNumUnits, p.LabelsPerUnit, p.ScryptN, p.PowDifficulty)
}
