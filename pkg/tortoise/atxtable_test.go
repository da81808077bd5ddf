package tortoise

import "github.com/smeshery/smeshery/pkg/wire"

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
