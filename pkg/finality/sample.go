package finality

import (
	"encoding/binary"

	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// ballotsInLayer is how many ballots of a layer are in a sample on average. A small network has as many slots.
	ballotsInLayer = 50
	// minSample is the number of identities up to which all are followed, however short the epochs are.
	minSample = 1 << 14
)

// sample selects identities with a chance that is proportional to their weight. The zero value selects all.
type sample struct {
	salt uint64
	// unit is the weight from which an identity is always selected. A lighter one that is selected counts for as much.
	unit uint64
}

// sampleOf returns the sample for an epoch with some ATXs and their weight.
func (w *Watch) sampleOf(atxs int, weight uint64) sample {
	size := max(ballotsInLayer*uint64(w.layersPerEpoch), minSample)
	if uint64(atxs) <= size {
		return sample{}
	}
	return sample{salt: w.salt, unit: weight / size}
}

// weight returns what an identity counts for; 0 if it is not selected.
func (s sample) weight(node wire.NodeID, weight uint64) uint64 {
	if weight >= s.unit {
		return weight
	}
	hash := wire.Sum(binary.LittleEndian.AppendUint64(node[:], s.salt))
	draw := float64(binary.LittleEndian.Uint64(hash[:])) / (1 << 64)
	if draw*float64(s.unit) < float64(weight) {
		return s.unit
	}
	return 0
}
