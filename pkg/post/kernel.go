package post

import (
	"github.com/smeshery/smeshery/pkg/hugepage"
)

// maxLanes is the maximum number of labels that a kernel mixes in parallel.
const maxLanes = 8

// mixState is one label's state between the two derivations: two blocks of 16
// words (r = 1).
type mixState [32]uint32

// laneWords is the distance in words between the scratch of two lanes: N copies of the
// state and three cache lines, so that parallel lanes do not use the same cache set.
func laneWords(n uint64) int { return int(32*n + 48) }

// scratch is the memory of a kernel. It grows to what the widest call needs.
type scratch []uint32

func (s *scratch) lanes(count int, n uint64) []uint32 {
	if need := count * laneWords(n); len(*s) < need {
		*s = hugepage.Words(need)
	}
	return *s
}

// labelKernel is the memory-hard part of labels in a processor's instructions.
type labelKernel struct {
	name  string
	lanes int // labels that it mixes in parallel
	// mix mixes the first count states. It may change the states after them.
	mix func(states *[maxLanes]mixState, count int, memory *scratch, n uint64)
}

func plainKernel() labelKernel { return labelKernel{name: "plain", lanes: 1, mix: mixPlain} }

// mixPlain mixes states one after another in portable Go.
func mixPlain(states *[maxLanes]mixState, count int, memory *scratch, n uint64) {
	for l := range count {
		mixOne(&states[l], memory.lanes(1, n), n)
	}
}

// mixOne is romix for r = 1: no shuffle of halves, no spare copy.
func mixOne(x *mixState, v []uint32, n uint64) {
	lo, hi := (*[16]uint32)(x[:16]), (*[16]uint32)(x[16:])
	for k := range n {
		*(*mixState)(v[32*k:]) = *x
		mixBlocks(lo, hi)
	}
	for range n {
		j := uint64(hi[0]) & (n - 1)
		past := (*mixState)(v[32*j:])
		for i := range x {
			x[i] ^= past[i]
		}
		mixBlocks(lo, hi)
	}
}

func mixBlocks(lo, hi *[16]uint32) {
	for i := range lo {
		lo[i] ^= hi[i]
	}
	chacha8(lo)
	for i := range hi {
		hi[i] ^= lo[i]
	}
	chacha8(hi)
}
