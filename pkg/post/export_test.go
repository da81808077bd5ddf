package post

// NonceGroups returns the range [from, to) of the groups of the nonces [start, end).
func NonceGroups(start, end uint32) (from, to uint32) {
	return start / NoncesPerGroup, (end + NoncesPerGroup - 1) / NoncesPerGroup
}

// UnpackIndices returns all complete indices. There may be one more than was packed, if
// the padding is long enough.
func UnpackIndices(packed []byte, width int) []uint64 {
	if width <= 0 || width > 64 {
		return nil
	}
	out := make([]uint64, 0, len(packed)*8/width)
	for m := 0; ; m++ {
		index, ok := UnpackIndex(packed, width, m)
		if !ok {
			return out
		}
		out = append(out, index)
	}
}
