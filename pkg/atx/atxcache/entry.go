package atxcache

import "github.com/smeshery/smeshery/pkg/wire"

// Entry is an ATX in its target epoch.
type Entry struct {
	ID         wire.ATXID
	NodeID     wire.NodeID
	Weight     uint64
	BaseHeight uint64
	Ticks      uint64
	Nonce      uint64
	// Received is in nanoseconds since 1970.
	Received int64
	Units    uint32
}

// Height returns the tick height of the ATX.
func (e *Entry) Height() uint64 { return e.BaseHeight + e.Ticks }

// row is how an epoch stores an entry. Its numbers are bytes, so that it needs no padding.
type row struct {
	id wire.ATXID
	// kind is an index in the epoch's kinds.
	kind            uint32
	node            wire.NodeID
	nonce, received [8]byte
}

// kind has the values in which many ATXs agree: there are few PoETs, positioning ATXs and sizes.
type kind struct {
	weight, baseHeight, ticks, units uint64
}
