package fixed_test

import (
	"encoding/binary"
	"encoding/hex"
	"math"
	"math/big"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/fixed"
)

func text(x fixed.Num) string {
	hi, lo := x.Words()
	return hex.EncodeToString(binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(nil, lo), hi))
}

// stored returns the number with a serialised form: 16 bytes, low word first.
func stored(b []byte) fixed.Num {
	return fixed.FromWords(binary.LittleEndian.Uint64(b[8:]), binary.LittleEndian.Uint64(b))
}

func TestNum_Vectors(t *testing.T) {
	type fixedCase struct {
		Name               string
		P, Q               vectors.Uint64
		Raw                string
		Float              float64
		A, B               vectors.Hex
		Add, Sub, Mul, Div string
		Cross              int
		AFloat             float64 `json:"a_float"`
	}
	vectors.Run(t, "tortoise/fixed", func(t *testing.T, c fixedCase) {
		if c.Name == "div_u64" {
			got := fixed.FromUint64(uint64(c.P)).Div(fixed.FromUint64(uint64(c.Q)))
			require.Equal(t, c.Raw, text(got))
			require.Equal(t, c.Float, got.Float())
			return
		}
		require.Equal(t, "binary", c.Name)
		a, b := stored(c.A), stored(c.B)
		require.Equal(t, c.Add, text(a.Add(b)))
		require.Equal(t, c.Sub, text(a.Sub(b)))
		require.Equal(t, c.Mul, text(a.Mul(b)))
		require.Equal(t, c.Div, text(a.Div(b)))
		require.Equal(t, c.Cross, a.Crosses(b))
		require.Equal(t, c.AFloat, a.Float())
	})
}

// exact returns the number as an integer in units of 2^-56.
func exact(x fixed.Num) *big.Int {
	hi, lo := x.Words()
	v := new(big.Int).SetUint64(hi &^ (1 << 63))
	v.Lsh(v, 64).Or(v, new(big.Int).SetUint64(lo))
	if hi>>63 == 1 {
		v.Neg(v)
	}
	return v
}

func number() *rapid.Generator[fixed.Num] {
	return rapid.Custom(func(t *rapid.T) fixed.Num {
		shift := rapid.IntRange(0, 127).Draw(t, "shift")
		lo, hi := rapid.Uint64().Draw(t, "lo"), rapid.Uint64().Draw(t, "hi")
		sign := hi & (1 << 63)
		v := exact(fixed.FromWords(hi&^(1<<63), lo))
		v.Rsh(v, uint(shift))
		words := new(big.Int).Rsh(v, 64)
		return fixed.FromWords(words.Uint64()|sign,
			new(big.Int).And(v, new(big.Int).SetUint64(math.MaxUint64)).Uint64())
	})
}

func TestNum_MatchesIntegers(t *testing.T) {
	limit := new(big.Int).Lsh(big.NewInt(1), 127)
	check := func(t *rapid.T, what string, want *big.Int, got fixed.Num, ok bool) {
		if want.CmpAbs(limit) >= 0 {
			require.False(t, ok, what)
			require.Equal(t, fixed.Max(), got.Abs(), what)
			return
		}
		require.True(t, ok, what)
		require.Zero(t, want.Cmp(exact(got)), "%s: expected %s, got %s", what, want, exact(got))
	}
	rapid.Check(t, func(t *rapid.T) {
		a, b := number().Draw(t, "a"), number().Draw(t, "b")
		sum, ok := a.AddChecked(b)
		check(t, "add", new(big.Int).Add(exact(a), exact(b)), sum, ok)
		sum, ok = a.AddChecked(b.Neg())
		check(t, "sub", new(big.Int).Sub(exact(a), exact(b)), sum, ok)
		product, ok := a.MulChecked(b)
		want := new(big.Int).Mul(exact(a), exact(b))
		want.Quo(want, new(big.Int).Lsh(big.NewInt(1), 56))
		check(t, "mul", want, product, ok)
		require.Equal(t, exact(a).Sign(), a.Sign())
		require.Equal(t, exact(a).CmpAbs(exact(b)) > 0, a.Abs().Greater(b.Abs()))
	})
}

func TestDiv_SmallDividendsTruncate(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := rapid.Uint64Range(0, 1<<15-1).Draw(t, "p")
		q := rapid.Uint64Range(1, 255).Draw(t, "q")
		got := fixed.FromUint64(p).Div(fixed.FromUint64(q))
		want := new(big.Int).Lsh(new(big.Int).SetUint64(p), 56)
		require.Zero(t, want.Quo(want, new(big.Int).SetUint64(q)).Cmp(exact(got)))
	})
}

func TestDiv_NeverPanics(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b := number().Draw(t, "a"), number().Draw(t, "b")
		got, ok := a.DivChecked(b)
		if b.IsZero() {
			require.False(t, ok)
		}
		if !ok {
			require.Equal(t, fixed.Max(), got.Abs())
		}
	})
	got, ok := fixed.FromUint64(1).DivChecked(fixed.Num{})
	require.False(t, ok)
	require.Equal(t, fixed.Max(), got)
}

func BenchmarkDiv(b *testing.B) {
	x, y := fixed.FromUint64(2823912880), fixed.FromUint64(4032)
	b.ReportAllocs()
	for b.Loop() {
		x.Div(y)
	}
}

func BenchmarkAdd(b *testing.B) {
	x, y := fixed.FromUint64(2823912880), fixed.FromUint64(4032).Neg()
	b.ReportAllocs()
	for b.Loop() {
		x = x.Add(y)
	}
}
