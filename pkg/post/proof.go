package post

import (
	"github.com/spacemeshos/post/shared"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Proof is a PoST proof (spec 02 §7.1). It has a Nonce, the K2 packed Indices of its labels, and the Pow of the nonce's
// group.
type Proof shared.Proof

// Weakness says what IsWeak finds, for errors.
const Weakness = "its indices repeat or are beyond its data, or its k2pow has more than 56 bits"

// IsWeak reports whether a proof could have been made with only a part of the data. Such a proof is valid (spec 02
// §9.4), but no honest prover makes it. Either it counts labels that it does not have, or it uses the top byte of its
// Pow: RandomX does not hash that byte, but the ciphers depend on it, so one proof of work would give 256 tries.
func (p Proof) IsWeak(k2, numUnits uint32, labelsPerUnit uint64) bool {
	return p.Pow > MaxPow || hasWeakIndices(p.Indices, k2, numUnits, labelsPerUnit)
}

// Statement has the public inputs of a proof (spec 02 §9.1).
type Statement struct {
	NodeID        wire.NodeID
	CommitmentATX wire.ATXID
	Challenge     wire.Hash32
	NumUnits      uint32
}

// Selection determines which indices of a proof are checked (spec 02 §9.3). The zero
// value is All.
type Selection struct {
	mode    byte
	k3      uint32
	ordinal int
	seed    []byte
}

const (
	selectAll byte = iota
	selectOne
	selectSubset
)

// All checks every index: for local and initial proofs, and in a certifier.
func All() Selection { return Selection{} }

// IsAll reports whether the selection is All.
func (s Selection) IsAll() bool { return s.mode == selectAll }

// One checks only the index at an ordinal: for malfeasance proofs. An ordinal past the
// end checks no index and succeeds.
func One(ordinal int) Selection { return Selection{mode: selectOne, ordinal: ordinal} }

// Subset checks k3 indices that the seed selects: for proofs in received ATXs, with the
// node's peer ID as seed. The seed is kept, not copied.
func Subset(k3 uint32, seed []byte) Selection {
	return Selection{mode: selectSubset, k3: k3, seed: seed}
}

// ordinals returns the selected ordinals of a proof of k2 indices, in the order in which they are
// checked.
func (s Selection) ordinals(st *Statement, k2 uint32) []int {
	switch {
	case s.mode == selectOne:
		if s.ordinal < 0 || uint64(s.ordinal) >= uint64(k2) {
			return nil
		}
		return []int{s.ordinal}
	case s.mode == selectSubset && s.k3 != k2:
		return subset(s.seed, st.NodeID, st.Challenge, k2, s.k3)
	default:
		all := make([]int, k2)
		for i := range all {
			all[i] = i
		}
		return all
	}
}

// Task is one proof to verify. PowVerified skips the check of the RandomX pow, because
// it was checked elsewhere or is not required.
type Task struct {
	Proof       Proof
	Statement   Statement
	Select      Selection
	PowVerified bool
}
