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
	// Number is the position of the ATX among those of its epoch, from 0. Only the strict rules need it.
	Number uint32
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
