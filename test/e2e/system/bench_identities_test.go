package system

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// The command fails unless all identities have published and earned. The figures depend on the machine, so none is
// checked.
func TestBenchIdentities_MeasuresASplitNode(t *testing.T) {
	needs.Suite(t)
	lab := harness.Lab(t, "bench-identities", "--identities", "4", "--replicas", "2", "--layer-duration", "18s")
	tables := harness.OutputOf(t, lab)
	require.Contains(t, tables, "| 4 | Smeshery, 2 × activation |")
}
