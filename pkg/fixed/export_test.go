package fixed

import (
	"encoding/binary"
	"math"
	"math/bits"
)

// Float returns the nearest double, rounded towards zero.
func (x Num) Float() float64 {
	hi, lo := x.hi&^signBit, x.lo
	shift := 0
	if n := bits.Len64(hi); n > 0 {
		// Retain 64 significant bits; lower ones do not affect the top 53.
		lo = hi<<(64-n) | lo>>n
		shift = n
	}
	if n := bits.Len64(lo); n > 53 {
		lo &^= 1<<(n-53) - 1
	}
	f := math.Ldexp(float64(lo), shift-FractionBits)
	if x.hi&signBit != 0 {
		return -f
	}
	return f
}

// BinomialCDF returns the probability of at most x successes in n trials that succeed
// with probability p each (spec 05 §2.7). It need not be monotone in its last bits. It
// fails with ErrOverflow outside its domain.
func BinomialCDF(n int64, p Num, x int64) (Num, error) {
	d, err := NewBinomial(n, p)
	if err != nil {
		return Num{}, err
	}
	return d.CDF(x)
}

// FromWords returns the number with the words of a stored one (spec 06 §8).
func FromWords(hi, lo uint64) Num { return Num{hi: hi, lo: lo} }

// Words returns the words of the number, the sign on top of the high one.
func (x Num) Words() (hi, lo uint64) { return x.hi, x.lo }

// FromBytes returns the number of a result of Bytes.
func FromBytes(b [16]byte) Num {
	return Num{hi: binary.BigEndian.Uint64(b[:8]), lo: binary.BigEndian.Uint64(b[8:])}
}
