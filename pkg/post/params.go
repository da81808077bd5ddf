package post

import "math/bits"

// Sizes and limits that are equal in all networks.
const (
	LabelSize      = 16   // bytes of a label on disk
	NoncesPerGroup = 16   // spec 02 §7.3
	MaxNonceGroup  = 255  // spec 02 §7.3
	NumNonces      = 4096 // for one challenge
)

// Scrypt are the cost parameters of the label function. Every network has
// R = P = 1; initialization supports nothing else (spec 02 §2.2).
type Scrypt struct {
	N, R, P uint64
}

// Valid reports whether labels are defined for the parameters.
func (s Scrypt) Valid() bool {
	return powerOfTwo(s.N) && s.N >= 2 && powerOfTwo(s.R) && powerOfTwo(s.P)
}

// computable reports whether the parameters are valid, and need no more than maxScryptMemory.
func (s Scrypt) computable() bool {
	if !s.Valid() {
		return false
	}
	maxBlocks := maxScryptMemory / 128 / s.R // a block has 128 × R bytes
	return s.N <= maxBlocks && s.P <= maxBlocks
}

func powerOfTwo(v uint64) bool { return bits.OnesCount64(v) == 1 }

// maxScryptMemory limits the scratch memory of one label, to protect the machine from a
// bad configuration.
const maxScryptMemory = 1 << 32

// Params are a network's parameters (spec 02 §4.1).
type Params struct {
	MinNumUnits   uint32
	MaxNumUnits   uint32
	LabelsPerUnit uint64
	K1            uint32   // expected good labels of a nonce
	K2            uint32   // labels of a proof
	K3            uint32   // labels that are checked of a peer's proof
	PowDifficulty [32]byte // for one unit, big endian
	Scrypt        Scrypt
}

// NumLabels returns the number of labels of numUnits units. ok is false if it exceeds
// 64 bits.
func NumLabels(numUnits uint32, labelsPerUnit uint64) (n uint64, ok bool) {
	hi, lo := bits.Mul64(uint64(numUnits), labelsPerUnit)
	return lo, hi == 0
}
