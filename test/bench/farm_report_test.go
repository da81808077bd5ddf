package bench

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// costing returns a result whose median epoch has some times, beside a cheaper and a much dearer epoch.
func costing(setup farmSetup, times farmTimes, quietestLayer time.Duration, memory float64) farmResult {
	middle := epochCost{times, quietestLayer, farmMemory{node: memory}}
	cheaper := epochCost{farmTimes: farmTimes{activations: []time.Duration{0}}}
	dearer := epochCost{
		farmTimes{node: time.Hour, prover: time.Hour, activations: []time.Duration{time.Hour}},
		time.Hour, farmMemory{node: 1e12},
	}
	return farmResult{setup, []epochCost{dearer, cheaper, middle}}
}

func TestFarmTables_CompareMediansOfTheSameSize(t *testing.T) {
	const s = time.Second
	tables := farmTables([]farmResult{
		costing(farmSetup{program: goSpacemesh, identities: 10}, farmTimes{node: s}, s, 1e6),
		costing(farmSetup{program: smeshery, identities: 100, replicas: 1},
			farmTimes{node: 12 * s, verifying: 2 * s, prover: 3 * s, activations: []time.Duration{8 * s}}, s, 3e8),
		costing(farmSetup{program: smeshery, identities: 100, replicas: 2},
			farmTimes{node: 20 * s, prover: 6 * s, activations: []time.Duration{4 * s, 6 * s}}, 2*s, 4e8),
		costing(farmSetup{program: goSpacemesh, identities: 100}, farmTimes{node: 40 * s, prover: 10 * s}, 5*s, 2e8),
	})
	require.Contains(t, tables, "| 100 | Smeshery, 1 × activation | 0.25 | 0.30 | 0.20 | 1.50 |\n")
	require.Contains(t, tables, "| 100 | 2 | 6.0 s | 75 % | 2.00 |\n")
}
