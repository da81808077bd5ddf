package bench

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestFarmTables_CompareRealEpochsOfTheSameSize(t *testing.T) {
	const s = time.Second
	tables := farmTables([]farmResult{
		{farmSetup: farmSetup{program: goSpacemesh, identities: 10}, quiet: farmTimes{node: s}},
		{
			farmSetup: farmSetup{program: smeshery, identities: 100, replicas: 2}, memory: farmMemory{node: 3e8},
			quiet: farmTimes{node: s, activations: []time.Duration{s / 4, s / 2}},
			cycle: farmTimes{node: 290 * s, activations: []time.Duration{6 * s, 4 * s}},
		},
		{
			farmSetup: farmSetup{program: goSpacemesh, identities: 100}, memory: farmMemory{node: 2e8},
			quiet: farmTimes{node: 4 * s}, cycle: farmTimes{node: 8 * s},
		},
	})
	require.Contains(t, tables, "| 100 | Smeshery, 2 × activation | 0.25 | 0.50 | 1.50 |\n")
	require.Contains(t, tables, "| 100 | 2 | "+durationText(s/2)+" | 6.0 s |\n")
}
