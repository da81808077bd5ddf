package snapshot

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/platform/download"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Errors about a snapshot.
var (
	// ErrGenesis: the snapshot is not of the configured network.
	ErrGenesis = errors.New("the snapshot is not for the configured network")
	// ErrDamaged: the snapshot contradicts itself.
	ErrDamaged = errors.New("the snapshot is damaged")
)

func damaged(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrDamaged, fmt.Sprintf(format, args...))
}

// Progress is called often with the current step. total is 0 if it is unknown.
type Progress func(step string, done, total int64)

func (p Progress) report(step string, done, total int64) {
	if p != nil {
		p(step, done, total)
	}
}

// Steps whose progress is in bytes.
const (
	Downloading   = "downloading"
	Decompressing = "decompressing"
	Hashing       = "hashing"
	Compressing   = "compressing"
)

// Report describes a finished import.
type Report struct {
	// First is the layer after the effective genesis. Tip is the last applied layer, and Hash its aggregated hash,
	// which covers only blocks.
	First, Tip wire.LayerID
	Hash       wire.Hash32
	// SHA256 is the Checksum of the file, as it was published. Only Import sets it.
	SHA256 download.Checksum
	// Rows has the numbers of rows in the snapshot.
	Rows map[history.Kind]int
	// Resumed: an earlier run had loaded a part.
	Resumed bool
	// ATXs and Ballots are the sizes of the verified samples.
	ATXs, Ballots int
	// Notes name what was left out.
	Notes []string
}
