package postcmd

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/post/opencl"
	"github.com/smeshery/smeshery/internal/post/provider"
)

func TestReport_ShowsEachVariant(t *testing.T) {
	good := opencl.Variant{Gap: 3, Loop: opencl.Plain, Grouped: true}
	result := Speed{Name: "[GPU] Vendor/Card", Driver: "550.1", Labels: 250000, Variant: &good}
	result.Trials = []provider.Trial{
		{Variant: opencl.Variant{Gap: 1, Loop: opencl.Plain}, Error: "out of memory"},
		{Variant: good, Speed: 250000, Exact: true, ExactAbove32Bits: true},
	}
	require.NoError(t, result.failure(), "a variant that does not fit is left out")
	result.Trials = append(result.Trials,
		provider.Trial{Variant: opencl.Variant{Gap: 4, Loop: opencl.Teams}, Exact: true, Wrong: true,
			Error: "wrong label"})
	require.ErrorContains(t, result.failure(), "gap 4, teams")

	var report strings.Builder
	writeReport(&report, 8192, []Speed{result})
	for _, expected := range []string{
		"- Driver: 550.1", "- Speed: 250000 labels/s (4.00 MB/s)", "- Variant in use: gap 3, plain, grouped",
		"| gap 1, plain | failed | - | - |", "| gap 3, plain, grouped | 250000 | yes | yes |",
		"| gap 4, teams | failed | yes | **no** |", "wrong label out of memory",
	} {
		require.Contains(t, strings.Join(strings.Fields(report.String()), " "), expected)
	}
}
