package history

import (
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Size describes a history.
type Size struct {
	// ATXs is their number for the current epoch, and for the next one.
	ATXs int `json:"atxs"`
	// Older has the numbers for the epochs before, ascending.
	Older []int `json:"older"`
	// Identities is the number of local ones.
	Identities int `json:"identities"`
	// Returning is the number of ATXs that Intake can sign.
	Returning int `json:"returning"`
}

const (
	// heavy is the number of heavy identities, and heavyShare their weight in multiples of the weight of all others.
	heavy, heavyShare = 200, 19
	// firstEpoch is the first with ballots.
	firstEpoch wire.EpochID = 2
	// MinLayers is the length of the shortest epoch.
	MinLayers = 32
)

// MinATXs returns the size of the smallest epoch. In a smaller one, light identities would have several ballots.
func MinATXs(layersPerEpoch uint32) int { return max(4*int(layersPerEpoch), 2*heavy) }

// Current returns the epoch in which the past ends.
func (s *Size) Current() wire.EpochID { return firstEpoch + wire.EpochID(len(s.Older)) }

// Last returns the last layer of the past.
func (s *Size) Last(layersPerEpoch uint32) wire.LayerID {
	first, _ := s.live(s.Current(), layersPerEpoch)
	return first - 1
}

// atxs returns the number of ATXs that target an epoch.
func (s *Size) atxs(target wire.EpochID) int {
	switch {
	case target < firstEpoch || target > s.Current()+1:
		return 0
	case target < s.Current():
		return s.Older[target-firstEpoch]
	}
	return s.ATXs
}

// live returns the first of the live layers of an epoch, and their number. Few precede the epoch's change, because a
// run waits for it. Those after it are for repeated runs.
func (s *Size) live(epoch wire.EpochID, layersPerEpoch uint32) (first wire.LayerID, count int) {
	change := (s.Current() + 1).FirstLayer(layersPerEpoch)
	switch epoch {
	case s.Current():
		count = min(12, max(6, int(layersPerEpoch)/16))
		return change - wire.LayerID(count), count
	case s.Current() + 1:
		return change, min(256, int(layersPerEpoch)/2)
	}
	return 0, 0
}

// voters returns the number of light identities that vote in the live layers of an epoch.
func (s *Size) voters(epoch wire.EpochID, layersPerEpoch uint32) int {
	if _, count := s.live(epoch, layersPerEpoch); count > 0 {
		return max(count*s.ATXs/int(layersPerEpoch), s.Identities)
	}
	return 0
}

// Check returns an error if there is no history of this size.
func (s *Size) Check(layersPerEpoch uint32) error {
	all := append(slices.Clone(s.Older), s.ATXs)
	least := MinATXs(layersPerEpoch)
	switch {
	case layersPerEpoch < MinLayers:
		return fmt.Errorf("epochs of %d layers, expected at least %d", layersPerEpoch, MinLayers)
	case !slices.IsSorted(all) || all[0] < least || s.ATXs > wire.MaxActiveSet:
		return fmt.Errorf("epochs of %v ATXs, expected %d to %d in ascending order", all, least, wire.MaxActiveSet)
	case s.ATXs/int(layersPerEpoch) > wire.MaxHareProposals*9/10:
		return fmt.Errorf("%d proposals in a layer are more than hare can agree on; use longer epochs",
			s.ATXs/int(layersPerEpoch))
	case s.Identities < 1 || s.Returning < 0 ||
		heavy+s.voters(s.Current()+1, layersPerEpoch)+s.Returning > s.ATXs:
		return fmt.Errorf("%d local identities and %d for the intake, expected at least 1, and together at most "+
			"about half of the %d ATXs", s.Identities, s.Returning, s.ATXs)
	}
	return nil
}
