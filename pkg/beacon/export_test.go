package beacon

// Phase returns the current phase.
func (p *Protocol) Phase() Phase { return p.phase }

// Bytes returns the threshold as a big-endian integer.
func (t *Threshold) Bytes() (out [proofBits/8 + 1]byte) {
	copy(out[1:], t.below[:])
	if t.all {
		out[0] = 1
	}
	return out
}
