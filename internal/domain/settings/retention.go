package settings

import (
	"strconv"
	"time"
)

// Pruning configures the deletion of certificates and active sets that no node needs any more (spec 08 §14).
type Pruning struct {
	// PruneInterval is the pause between two runs, also for Retention. With 0 nothing is deleted.
	PruneInterval time.Duration `mapstructure:"db-prune-interval"`
	// PruneActiveSetsFrom is the last epoch in which all active sets are kept.
	PruneActiveSetsFrom Epoch `mapstructure:"prune-activesets-from"`
}

// Retention configures the deletion of old ballots, and of the bodies of old ATXs.
type Retention struct {
	// RetainEpochs is the number of epochs to keep, up to the current one; 0 is all. It needs a PruneInterval.
	RetainEpochs uint32 `mapstructure:"retain-epochs"`
}

// Epoch is the number of an epoch. Files of go-spacemesh have it as a string.
type Epoch uint32

// MarshalText implements encoding.TextMarshaler.
func (e Epoch) MarshalText() ([]byte, error) { return strconv.AppendUint(nil, uint64(e), 10), nil }
