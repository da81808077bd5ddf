package beacon

import (
	"bytes"
	"math/big"

	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	proofBits = 8 * len(wire.VrfSignature{})
	// exactBits is enough for all intermediate results without rounding.
	exactBits = 512
)

// Threshold is the exclusive limit for the VRF proof of a proposal, as a big-endian
// integer (spec 05 §15.2). With the zero value, no proof passes.
type Threshold struct {
	below [proofBits / 8]byte
	all   bool // the bound is 2^640
}

// NewThreshold returns the threshold for a number of ATXs, with which about
// kappa·ln2/(1−q) proposals pass. q must be less than 1.
func NewThreshold(kappa uint64, q *big.Rat, atxs int) Threshold {
	var t Threshold
	scaled := new(big.Float).SetPrec(exactBits).SetMantExp(proposalFraction(kappa, q, atxs), proofBits)
	bound, _ := scaled.Int(nil)
	if bound.BitLen() > proofBits {
		t.all = true
		return t
	}
	bound.FillBytes(t.below[:])
	return t
}

// Passes reports whether the proof is below the threshold.
func (t *Threshold) Passes(proof *wire.VrfSignature) bool {
	return t.all || bytes.Compare(proof[:], t.below[:]) < 0
}

// proposalFraction returns F of spec 05 §15.2, the share of proofs that pass. Each
// rounding is part of the protocol.
func proposalFraction(kappa uint64, q *big.Rat, atxs int) *big.Float {
	if atxs <= 0 {
		return new(big.Float)
	}
	ratio := new(big.Rat).Sub(big.NewRat(1, 1), q)
	ratio.Mul(ratio, new(big.Rat).SetInt64(int64(atxs)))
	ratio.Quo(new(big.Rat).SetInt(new(big.Int).SetUint64(kappa)), ratio)
	w := new(big.Float).SetPrec(64).SetRat(ratio)

	one := big.NewFloat(1)
	if w.Cmp(big.NewFloat(200)) > 0 {
		return one // 2^−w is lost in the last rounding
	}
	power := new(big.Float).SetPrec(128).Set(exp2(w))
	inverse := new(big.Float).SetPrec(128).Quo(one, power)
	miss := new(big.Float).SetPrec(64).Set(inverse)
	exact := new(big.Float).SetPrec(exactBits).Sub(one, miss)
	return new(big.Float).SetPrec(64).Set(exact)
}

// exp2 returns 2^w for 0 ≤ w ≤ 200, with far more than the 128 bits that are used.
func exp2(w *big.Float) *big.Float {
	whole, _ := w.Int64()
	part := exact().Sub(exact().Set(w), exact().SetInt64(whole))
	part.Mul(part, ln2())
	sum := exact().SetInt64(1)
	term := exact().SetInt64(1)
	for n := int64(1); n < 80 && term.Sign() != 0; n++ {
		term.Quo(term.Mul(term, part), exact().SetInt64(n))
		sum.Add(sum, term)
	}
	return sum.SetMantExp(sum, int(whole))
}

// ln2 returns the natural logarithm of 2, the sum of 1/(k·2^k).
func ln2() *big.Float {
	sum := exact()
	for k := int64(1); k < exactBits; k++ {
		term := exact().Quo(exact().SetInt64(1), exact().SetInt64(k))
		sum.Add(sum, term.SetMantExp(term, -int(k)))
	}
	return sum
}

func exact() *big.Float { return new(big.Float).SetPrec(exactBits) }
