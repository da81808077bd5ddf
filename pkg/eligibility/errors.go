package eligibility

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Errors of the oracle. None counts against the sender of a message: hare gives it
// grade 0.
var (
	ErrZeroCommittee   = errors.New("committee has no seats")
	ErrZeroTotalWeight = errors.New("active set has no weight")
	ErrWeightTooLarge  = errors.New("weight is too large")
	ErrNotActive       = errors.New("identity is not in the active set")
	ErrEmptyActiveSet  = errors.New("empty active set")
	ErrNoBeacon        = errors.New("epoch has no beacon")
	ErrEvicted         = errors.New("the ATXs of the epoch are no longer in memory")
	// ErrForeignSet is returned by a History for a set whose ATXs are for another epoch.
	ErrForeignSet = errors.New("the set belongs to another epoch")
	// ErrNotFound is returned by a History for missing objects.
	ErrNotFound = errors.New("not found")
)

// MissingATXError means that an ATX of an active set is not indexed yet. A later call
// may succeed.
type MissingATXError struct {
	Epoch wire.EpochID
	ATX   wire.ATXID
}

func (e *MissingATXError) Error() string {
	return fmt.Sprintf("active set of epoch %d has ATX %v, which is not indexed", e.Epoch, e.ATX)
}
