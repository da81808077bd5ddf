package fixed

import (
	"math"
	"math/bits"
)

func (x Num) magnitude() uint128 { return uint128{x.hi &^ signBit, x.lo} }

// Neg returns -x, also for zero.
func (x Num) Neg() Num { return Num{lo: x.lo, hi: x.hi ^ signBit} }

// Abs returns the number without its sign.
func (x Num) Abs() Num { return Num{lo: x.lo, hi: x.hi &^ signBit} }

// Add returns x + y, exactly; it saturates at Max.
func (x Num) Add(y Num) Num {
	sum, _ := x.AddChecked(y)
	return sum
}

// Sub returns x + (-y).
func (x Num) Sub(y Num) Num { return x.Add(y.Neg()) }

// AddChecked is like Add; ok is false if the result saturated.
func (x Num) AddChecked(y Num) (sum Num, ok bool) {
	xs, ys := x.hi&signBit, y.hi&signBit
	xh, yh := x.hi&^signBit, y.hi&^signBit
	if xs == ys {
		lo, carry := bits.Add64(x.lo, y.lo, 0)
		hi := xh + yh + carry
		if hi&signBit != 0 {
			return Num{lo: math.MaxUint64, hi: math.MaxUint64&^signBit&(signBit-1) | xs}, false
		}
		return Num{lo: lo, hi: hi | xs}, true
	}
	lo, borrow := bits.Sub64(x.lo, y.lo, 0)
	hi, borrow := bits.Sub64(xh, yh, borrow)
	if borrow == 0 {
		if lo|hi == 0 {
			return Num{}, true
		}
		return Num{lo: lo, hi: hi | xs}, true
	}
	lo, borrow = bits.Sub64(0, lo, 0)
	hi, _ = bits.Sub64(0, hi, borrow)
	return Num{lo: lo, hi: hi | ys}, true
}

// Mul returns x·y, truncated; it saturates at Max.
func (x Num) Mul(y Num) Num {
	product, _ := x.MulChecked(y)
	return product
}

// MulChecked is like Mul; ok is false if the result saturated.
func (x Num) MulChecked(y Num) (product Num, ok bool) {
	sign := (x.hi ^ y.hi) & signBit
	if (x.hi|y.hi)&^signBit == 0 {
		hi, lo := bits.Mul64(x.lo, y.lo)
		p := uint128{hi, lo}.shr(FractionBits)
		return Num{hi: p.hi | sign, lo: p.lo}, true
	}
	xh, yh := x.hi&^signBit, y.hi&^signBit
	w1, w0 := bits.Mul64(x.lo, y.lo)
	h1, l1 := bits.Mul64(x.lo, yh)
	h2, l2 := bits.Mul64(xh, y.lo)
	h3, l3 := bits.Mul64(xh, yh)
	w1, c1 := bits.Add64(w1, l1, 0)
	w1, c2 := bits.Add64(w1, l2, 0)
	w2, c3 := bits.Add64(h1, h2, c1)
	w2, c4 := bits.Add64(w2, l3, c2)
	w3 := h3 + c3 + c4
	lo := w0>>FractionBits | w1<<(64-FractionBits)
	hi := w1>>FractionBits | w2<<(64-FractionBits)
	overflows := w3 != 0 || w2>>FractionBits != 0 || hi&signBit != 0
	if overflows {
		return Num{lo: math.MaxUint64, hi: (signBit - 1) | sign}, false
	}
	return Num{lo: lo, hi: hi | sign}, true
}

// Crosses compares x with a threshold: it returns +1 above it, -1 below its negative,
// else 0 (spec 06 §9.7).
func (x Num) Crosses(threshold Num) int {
	switch sign := x.Sign(); {
	case sign > 0 && x.Greater(threshold):
		return 1
	case sign < 0 && x.Abs().Greater(threshold):
		return -1
	}
	return 0
}

// Div returns x/y like go-spacemesh, which is not always the truncated quotient for
// dividends from 32768 on. Division by zero saturates.
func (x Num) Div(y Num) Num {
	quotient, _ := x.DivChecked(y)
	return quotient
}

// DivChecked is like Div; ok is false if the result saturated.
func (x Num) DivChecked(y Num) (quotient Num, ok bool) {
	sign := (x.hi ^ y.hi) & signBit
	u, v := x.magnitude(), y.magnitude()
	saturated := Num{lo: Max().lo, hi: Max().hi | sign}
	if v.lo|v.hi == 0 {
		return saturated, false
	}
	if u.hi < 1<<(63-FractionBits) {
		q, _ := u.shl(FractionBits).quotient(v)
		if q.hi&signBit != 0 {
			return saturated, false
		}
		return Num{lo: q.lo, hi: q.hi | sign}, true
	}
	a, rem := u.quotient(v)
	if a.shr(127-FractionBits) != (uint128{}) {
		return saturated, false
	}
	a = a.shl(FractionBits)
	n := uint(min(FractionBits, bits.LeadingZeros64(rem.hi)-1))
	b, _ := rem.shl(n).quotient(v.shr(FractionBits - n))
	return Num{lo: a.lo, hi: a.hi | sign}.AddChecked(Num{lo: b.lo, hi: b.hi&^signBit | sign})
}
