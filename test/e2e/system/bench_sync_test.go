package system

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// The figures depend on the machine, so none is checked.
func TestBenchSync_MeasuresSmesheryAlone(t *testing.T) {
	needs.Suite(t)
	table := harness.OutputOf(t, harness.Lab(t, "bench-sync", "--epochs", "3", "--identities", "20"))
	require.Contains(t, table, "| Smeshery | Smeshery |")
}
