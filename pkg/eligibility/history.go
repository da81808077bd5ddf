package eligibility

import (
	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Declaration is the part of a ballot's epoch data that the oracle needs.
type Declaration struct {
	ActiveSet wire.Hash32
	Beacon    wire.Beacon
}

// History provides the stored objects that the oracle needs. Every method returns
// ErrNotFound if the object is missing; any other error aborts the call. Sets have the
// numbers of the epoch's table, and must not be changed; one with an ATX that the table
// lacks is a *MissingATXError.
type History interface {
	// Fallback returns the active set from a bootstrap document.
	Fallback(wire.EpochID) (*atxcache.Set, error)
	// FirstRewarded returns the ATXs rewarded in the epoch's lowest layer with an
	// applied, non-empty block.
	FirstRewarded(wire.EpochID) ([]wire.ATXID, error)
	// References returns the declaration of each ATX's earliest ballot with epoch data in
	// the epoch, in any order. Repeats may be omitted.
	References(wire.EpochID, []wire.ATXID) ([]Declaration, error)
	// FirstBallots returns the declarations of every identity's ballot in its lowest
	// layer of the epoch, if that ballot has epoch data. Repeats may be omitted.
	FirstBallots(wire.EpochID) ([]Declaration, error)
	// ActiveSet returns a stored active set. It may fail with ErrForeignSet.
	ActiveSet(wire.EpochID, wire.Hash32) (*atxcache.Set, error)
	// Beacon returns the epoch's beacon.
	Beacon(wire.EpochID) (wire.Beacon, error)
	// ReadATXs calls read with the table of a target epoch, or with nil. The table does not change
	// during the call, which must be short.
	ReadATXs(target wire.EpochID, read func(*atxcache.Epoch))
	// Union calls use, one call at a time, with the union that earlier calls for the epoch have left,
	// or with any other. So the sets of the first block are read once, however many they are.
	Union(epoch wire.EpochID, use func(*Union))
}
