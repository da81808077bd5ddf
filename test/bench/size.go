package bench

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/test/bench/history"
)

// Size describes the network of a run.
type Size struct {
	// ATXs is their number in an epoch.
	ATXs int `json:"atxs"`
	// Epochs is the number of epochs with ATXs, including the current and the next one. With 0 only Disk limits it.
	Epochs int `json:"epochs"`
	// Disk limits the older epochs by the estimated bytes of the database; 0 is no limit.
	Disk int64 `json:"disk"`
	// Identities is the number of local ones.
	Identities     int           `json:"identities"`
	LayersPerEpoch uint32        `json:"layers_per_epoch"`
	LayerDuration  time.Duration `json:"layer_duration"`
}

// Sizes returns the sizes that have names.
func Sizes() map[string]Size {
	small := Size{
		ATXs: 1_100_000, Epochs: 3, Identities: 1000,
		LayersPerEpoch: network.Mainnet().LayersPerEpoch, LayerDuration: 30 * time.Second,
	}
	full := small
	full.ATXs = 5_400_000
	full.Epochs = 0
	full.Disk = 35e9
	return map[string]Size{"small": small, "full": full}
}

// Estimated bytes on the disk. The bytes of a ballot include its reward, and its part of the block and of the accounts.
const (
	atxBytes, ballotBytes = 1650, 950
	// tableBytes are what the generator stores for each ATX.
	tableBytes = 80
	// walBytes is max_wal_size.
	walBytes = 4 << 30
	// checkpointBytes are the size of the file and of the restored rows for each ATX. The indexes replace the file.
	checkpointBytes = 700
)

// intake returns the numbers of ATXs that arrive without and with PoST proofs.
func (s *Size) intake() (without, with int) {
	without = min(100_000, s.ATXs/11)
	return without, without * 3 / 10
}

// members returns the size of the PoET's round.
func (s *Size) members() int { return max(s.ATXs*5/9, s.Identities) }

// history returns the size of the history. It has the ATXs for three intakes.
func (s *Size) history() (history.Size, error) {
	without, with := s.intake()
	h := history.Size{ATXs: s.ATXs, Identities: s.Identities, Returning: 3 * (without + with)}
	switch {
	case s.LayerDuration < time.Second:
		return h, fmt.Errorf("layers of %v, expected at least 1s", s.LayerDuration)
	case s.Epochs < 2 && (s.Epochs != 0 || s.Disk <= 0):
		return h, errors.New("expected at least 2 epochs, or 0 and a limit for the disk")
	}
	if err := h.Check(s.LayersPerEpoch); err != nil {
		return h, err
	}
	for s.Epochs == 0 || len(h.Older)+2 < s.Epochs {
		atxs := s.ATXs
		if s.Disk > 0 {
			atxs = int(min(int64(atxs), (s.Disk-databaseBytes(h))/(atxBytes+ballotBytes)))
		}
		if atxs < history.MinATXs(s.LayersPerEpoch) {
			break
		}
		h.Older = slices.Insert(h.Older, 0, atxs)
	}
	return h, nil
}

func countATXs(h history.Size) int64 {
	n := 2 * int64(h.ATXs)
	for _, atxs := range h.Older {
		n += int64(atxs)
	}
	return n
}

func databaseBytes(h history.Size) int64 {
	return countATXs(h)*atxBytes + (countATXs(h)-int64(h.ATXs))*ballotBytes
}
