package activation

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
)

// SampleLabels is the size of a regular sample. It finds damage to a thousandth of the labels with a chance of 98 %,
// and has labels of each file.
const SampleLabels = 4096

// InitSpeed reads how many labels were recently computed in a second for the places that begin with a prefix; 0 is
// unknown.
func InitSpeed(ctx context.Context, q store.Querier, placePrefix string) (float64, error) {
	return store.Query[float64](ctx, q, statement("init_speed"), placePrefix).One()
}

// SampleSpeeds reads how many labels a regular sample has checked in a second, by the name of the disk.
func SampleSpeeds(ctx context.Context, q store.Querier) (map[string]float64, error) {
	type sampled struct {
		Disk  string
		Speed float64
	}
	rows, err := store.Query[sampled](ctx, q, statement("sample_speeds"), SampleLabels).All()
	speeds := make(map[string]float64)
	for _, row := range rows {
		speeds[row.Disk] = row.Speed
	}
	return speeds, err
}
