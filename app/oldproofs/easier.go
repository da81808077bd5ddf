package oldproofs

import (
	"cmp"
	"fmt"
	"math"
	"math/big"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/post"
)

// certainty is the number of bits of the chance with which the true parameters are taken for easier ones.
const certainty = 30

// checkNotEasier fails if the proofs also meet a harder target than chance explains. The hashes of valid proofs are
// spread evenly below the true target, so that n of them are all below a share f of it with the chance f to the n.
func (c *checker) checkNotEasier() error {
	harderWork := atx.PostParams(c.network)
	target := new(big.Float).SetInt(new(big.Int).SetBytes(harderWork.PowDifficulty[:]))
	target.Mul(target, big.NewFloat(unlikelyShare(len(c.first))))
	lowerTarget, _ := target.Int(nil)
	lowerTarget.FillBytes(harderWork.PowDifficulty[:])
	skipLabels := func(t *post.Task) { t.Select = post.One(math.MaxInt32) }
	if err := c.requireFailure("post-pow-difficulty", harderWork, skipLabels); err != nil {
		return err
	}

	harderLabels := atx.PostParams(c.network)
	labelCount := len(c.first) * int(harderLabels.K2)
	harderLabels.K1 = uint32(float64(harderLabels.K1) * unlikelyShare(labelCount))
	if harderLabels.K1 == 0 {
		return nil // there are too few proofs for a conclusion
	}
	skipWork := func(t *post.Task) { t.PowVerified = true }
	return c.requireFailure("post-k1", harderLabels, skipWork)
}

// unlikelyShare returns the share of the true target below which so many hashes almost never all lie.
func unlikelyShare(hashes int) float64 { return math.Exp2(-certainty / float64(hashes)) }

// requireFailure fails if harder parameters make no proof invalid. only leaves out the other checks.
func (c *checker) requireFailure(setting string, harder post.Params, only func(*post.Task)) error {
	verifier, err := post.NewVerifier(harder, c.pow, 1)
	for i := 0; err == nil && i < len(c.first); i++ {
		task := c.first[i]
		only(&task)
		err = verifier.Verify(&task)
	}
	if post.RuleOf(err) != "" {
		return nil
	}
	return cmp.Or(err, fmt.Errorf("%w: its proofs were made for a lower %s", ErrChanged, setting))
}
