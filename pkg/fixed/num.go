package fixed

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"math"
)

// FractionBits is the position of the binary point.
const FractionBits = 56

// signBit sits on top of the 127 bits of magnitude.
const signBit = 1 << 63

// ErrOverflow means that a magnitude has more than 127 bits, or that an argument is
// outside a function's domain.
var ErrOverflow = errors.New("fixed-point overflow")

// Num is ±magnitude/2^56. The zero value is +0; a negative zero exists and
// compares as larger than every positive number (spec 05 §2.6).
type Num struct{ hi, lo uint64 }

// One is the number 1.
var One = Num{lo: 1 << FractionBits}

// Raw returns v units of 2^-56.
func Raw(v int64) Num {
	if v < 0 {
		return Num{hi: signBit, lo: -uint64(v)}
	}
	return Num{lo: uint64(v)}
}

// Int returns the integer v.
func Int(v int64) Num {
	n := Raw(v)
	return Num{
		hi: n.hi | n.lo>>(64-FractionBits),
		lo: n.lo << FractionBits,
	}
}

// FromUint64 returns the integer v.
func FromUint64(v uint64) Num {
	return Num{hi: v >> (64 - FractionBits), lo: v << FractionBits}
}

// Max returns the largest magnitude, at which operations saturate.
func Max() Num { return Num{hi: signBit - 1, lo: math.MaxUint64} }

// Fraction returns the number in [0,1) of a VRF proof: the low 56 bits of its first 8
// bytes, little-endian (spec 05 §2.4).
func Fraction(first8 [8]byte) Num {
	return Num{lo: binary.LittleEndian.Uint64(first8[:]) & (1<<FractionBits - 1)}
}

// Greater compares the 128-bit words, with the sign as highest bit, as unsigned integers.
func (x Num) Greater(y Num) bool { return y.Less(x) }

// Less compares the 128-bit words, with the sign as highest bit, as unsigned integers.
func (x Num) Less(y Num) bool { return x.hi < y.hi || x.hi == y.hi && x.lo < y.lo }

// Negative reports whether the sign bit is set, also for negative zero.
func (x Num) Negative() bool { return x.hi&signBit != 0 }

// Sign returns -1, 0 or +1.
func (x Num) Sign() int {
	switch {
	case x.IsZero():
		return 0
	case x.Negative():
		return -1
	}
	return 1
}

// IsZero reports whether the magnitude is zero.
func (x Num) IsZero() bool { return x.hi&^signBit == 0 && x.lo == 0 }

// Word returns the 128-bit word saturated to 64 bits, which is enough to compare it
// with a fraction of 56 bits.
func (x Num) Word() uint64 {
	if x.hi != 0 {
		return ^uint64(0)
	}
	return x.lo
}

// Bytes returns the 128-bit word, big-endian.
func (x Num) Bytes() (out [16]byte) {
	binary.BigEndian.PutUint64(out[:8], x.hi)
	binary.BigEndian.PutUint64(out[8:], x.lo)
	return out
}

func (x Num) String() string {
	b := x.Bytes()
	return hex.EncodeToString(b[:])
}
