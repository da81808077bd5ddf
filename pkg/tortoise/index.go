package tortoise

import (
	"math/bits"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// ATX has the values of an ATX that counting needs.
type ATX struct {
	Node wire.NodeID
	// Weight is units times ticks.
	Weight uint64
	// Height is the tick height of the ATX.
	Height uint64
}

// ATXIndex is the node's index of ATXs by target epoch (spec 06 §15). It must not
// change during a call of Tortoise.
type ATXIndex interface {
	// ATX returns an ATX that targets the epoch; false if there is none.
	ATX(target wire.EpochID, id wire.ATXID) (ATX, bool)
	// Heights returns the tick heights of all ATXs that target the epoch, without those
	// of malicious identities, in any order.
	Heights(target wire.EpochID) []uint64
}

// ATXTable is an ATXIndex in memory.
type ATXTable struct {
	epochs    map[wire.EpochID]map[wire.ATXID]ATX
	malicious map[wire.NodeID]struct{}
}

// NewATXTable returns an empty table.
func NewATXTable() *ATXTable {
	return &ATXTable{
		epochs:    make(map[wire.EpochID]map[wire.ATXID]ATX),
		malicious: make(map[wire.NodeID]struct{}),
	}
}

// Add adds an ATX and returns whether it was new. A known one does not change.
func (x *ATXTable) Add(target wire.EpochID, id wire.ATXID, atx ATX) bool {
	atxs := x.epochs[target]
	if atxs == nil {
		atxs = make(map[wire.ATXID]ATX)
		x.epochs[target] = atxs
	}
	if _, known := atxs[id]; known {
		return false
	}
	atxs[id] = atx
	return true
}

// SetMalicious excludes an identity from Heights.
func (x *ATXTable) SetMalicious(node wire.NodeID) { x.malicious[node] = struct{}{} }

// Drop removes an epoch.
func (x *ATXTable) Drop(target wire.EpochID) { delete(x.epochs, target) }

// ATX implements ATXIndex.
func (x *ATXTable) ATX(target wire.EpochID, id wire.ATXID) (ATX, bool) {
	atx, ok := x.epochs[target][id]
	return atx, ok
}

// Heights implements ATXIndex.
func (x *ATXTable) Heights(target wire.EpochID) []uint64 {
	heights := make([]uint64, 0, len(x.epochs[target]))
	for _, atx := range x.epochs[target] {
		if _, malicious := x.malicious[atx.Node]; !malicious {
			heights = append(heights, atx.Height)
		}
	}
	return heights
}

// MedianHeight returns the median: the mean of the two middle heights is rounded down,
// and 0 is the result for none (spec 06 §9.10).
func MedianHeight(heights []uint64) uint64 {
	n := len(heights)
	switch {
	case n == 0:
		return 0
	case n%2 == 1:
		return nth(heights, n/2)
	}
	// go-spacemesh adds first, so a sum of more than 64 bits wraps.
	return (nth(heights, n/2-1) + nth(heights, n/2)) / 2
}

// nth returns the value that would have index n after sorting. It finds one byte of it in each pass:
// sorting millions would hold up the first layer of an epoch.
func nth(values []uint64, n int) (found uint64) {
	for shift := bits.Len64(slices.Max(values)) / 8 * 8; shift >= 0; shift -= 8 {
		var counts [256]int
		for _, v := range values {
			if v>>shift>>8 == found {
				counts[byte(v>>shift)]++
			}
		}
		digit := 0
		for ; n >= counts[digit]; digit++ {
			n -= counts[digit]
		}
		found = found<<8 | uint64(digit)
	}
	return found
}
