package bootstrap

import (
	"strconv"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Suffix is the part of a document's name that describes its content.
type Suffix string

// Suffixes. Documents with only the beacon or the active set are requested only if
// there is none with both.
const (
	BeaconAndActiveSet Suffix = "bs"
	BeaconOnly         Suffix = "bc"
	ActiveSetOnly      Suffix = "as"
)

// RequiredEpochs returns the epochs whose documents to poll, given the current epoch
// and the epoch of the effective genesis (spec 08 §12.1).
func RequiredEpochs(current, effectiveGenesis wire.EpochID) []wire.EpochID {
	switch current {
	case 0:
		return nil
	case 1:
		return []wire.EpochID{2}
	case 2:
		return []wire.EpochID{2, 3}
	case effectiveGenesis:
		return []wire.EpochID{current, current + 1}
	}
	return []wire.EpochID{current - 1, current, current + 1}
}

// Name returns a document's name on the server and on disk.
func Name(epoch wire.EpochID, suffix Suffix) string {
	return "epoch-" + strconv.FormatUint(uint64(epoch), 10) + "-update-" + string(suffix)
}

// URL returns the URL of a document.
func URL(base string, epoch wire.EpochID, suffix Suffix) string {
	return base + "/" + Name(epoch, suffix)
}

// QueryMissed is the query with which a node that has no result of the beacon protocol requests a beacon. Smeshery's
// server then also replies with the result of its own node (docs/design/consensus.md). Other servers ignore it.
const QueryMissed = "missed"
