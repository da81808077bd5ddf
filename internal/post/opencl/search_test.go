package opencl

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestSearch_FindsTheFastestInFewTrials(t *testing.T) {
	gpu := &Device{Kind: GPU}
	rapid.Check(t, func(t *rapid.T) {
		fastest := rapid.SampledFrom(gpu.Variants()).Draw(t, "fastest")
		fastest.GroupSize = rapid.SampledFrom(groupSizes).Draw(t, "work-group size")
		// With a small gap, not even one work group fits into the memory of some devices.
		leastGap := rapid.Uint64Range(1, fastest.Gap).Draw(t, "least gap")
		tried := make(map[Variant]bool)
		best, found := searchVariants(gpu, func(v Variant) (float64, bool) {
			require.False(t, tried[v], "%s is tried twice", v)
			tried[v] = true
			if v.Gap < leastGap {
				return 0, false
			}
			speed := 1 / (1 + math.Abs(float64(v.Gap)-float64(fastest.Gap)))
			if v.Loop == fastest.Loop && v.Grouped == fastest.Grouped {
				speed *= 1.2
			}
			if v.GroupSize == fastest.GroupSize {
				speed *= 1.1
			}
			return speed, false
		})
		require.True(t, found)
		require.Equal(t, fastest, best)
		require.LessOrEqual(t, len(tried), 23)
	})
}

func TestSearch_EndsWithTheBestSoFar(t *testing.T) {
	var tried []Variant
	best, found := searchVariants(&Device{Kind: GPU}, func(v Variant) (float64, bool) {
		tried = append(tried, v)
		return []float64{1, 3, 2}[len(tried)-1], len(tried) == 3
	})
	require.True(t, found)
	require.Equal(t, tried[1], best)

	_, found = searchVariants(&Device{Kind: GPU}, func(Variant) (float64, bool) { return 0, false })
	require.False(t, found)
}
