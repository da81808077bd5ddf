package post

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// IndexBits returns the number of bits of a packed index. For a power of two it is one
// more than needed (spec 02 §8).
func IndexBits(numLabels uint64) int { return bits.Len64(numLabels) }

// PackedLen returns the length in bytes of count indices of width bits.
func PackedLen(count uint64, width int) uint64 {
	return (count*uint64(width) + 7) / 8
}

// PackIndices returns the low width bits of every index, least significant bit first,
// without gaps; the rest of the last byte is zero.
func PackIndices(indices []uint64, width int) []byte {
	out := make([]byte, PackedLen(uint64(len(indices)), width))
	for m, index := range indices {
		for b := range width {
			pos := m*width + b
			out[pos/8] |= byte(index>>b&1) << (pos % 8)
		}
	}
	return out
}

// UnpackIndex returns the index at an ordinal; ok is false if packed is too short or
// width is not 1…64.
func UnpackIndex(packed []byte, width, ordinal int) (index uint64, ok bool) {
	validWidth := width > 0 && width <= 64
	exists := validWidth && ordinal >= 0 && ordinal < len(packed)*8/width
	if !exists {
		return 0, false
	}
	pos := ordinal * width
	var window [16]byte
	copy(window[:], packed[pos/8:])
	shift := pos % 8
	index = binary.LittleEndian.Uint64(window[:]) >> shift
	if shift > 0 {
		index |= binary.LittleEndian.Uint64(window[8:]) << (64 - shift)
	}
	if width < 64 {
		index &= 1<<width - 1
	}
	return index, true
}

// hasWeakIndices reports whether the k2 packed indices of a proof repeat a label, or name one beyond the data. Indices
// that cannot be unpacked are left to the verification.
func hasWeakIndices(packed []byte, k2, numUnits uint32, labelsPerUnit uint64) bool {
	numLabels, ok := NumLabels(numUnits, labelsPerUnit)
	width := IndexBits(numLabels)
	malformed := !ok || numLabels == 0 || uint64(len(packed)) != PackedLen(uint64(k2), width)
	if malformed {
		return false
	}
	seen := make([]uint64, 0, 64)
	for ordinal := range int(k2) {
		index, _ := UnpackIndex(packed, width, ordinal)
		if index >= numLabels || slices.Contains(seen, index) {
			return true
		}
		seen = append(seen, index)
	}
	return false
}
