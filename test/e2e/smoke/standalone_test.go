package smoke

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/test/e2e/harness"
)

// A network of three identities runs for four epochs, is stopped with SIGINT, and resumes.
func TestStandalone_FourEpochs(t *testing.T) {
	const identities = 3
	s := harness.NewStandalone(t, "--identities", "3")
	s.Start()
	s.Reach(harness.QuickFirst + 6)
	require.Less(t, s.Interrupt(), 5*time.Second)
	s.Start()
	const last = 4*harness.QuickPerEpoch + 2
	s.Reach(last + 1)
	checkLayers(t, s, last)
	s.RequireRewards(last, identities)
	for epoch := uint32(1); epoch <= 3; epoch++ {
		s.RequireOneATXEach(epoch, identities)
	}
	s.RequireNoneMalicious()
	require.Less(t, s.Interrupt(), 5*time.Second)
	s.RequireNoServiceMissed()
}

// checkLayers requires a block in every layer, except for those during the stop, and those without
// a committee because of it.
func checkLayers(t *testing.T, s *harness.Node, last uint32) {
	t.Helper()
	list := s.Layers(harness.QuickFirst, last)
	require.Len(t, list, int(last-harness.QuickFirst+1))
	var without []uint32
	for _, l := range list {
		require.NotEqual(t, "LAYER_STATUS_UNSPECIFIED", l.Status, "layer %d", l.Number)
		if !l.HasBlock() {
			without = append(without, l.Number)
		}
	}
	t.Logf("layers without a block: %v", without)
	require.LessOrEqual(t, len(without), 6, "layers without a block: %v", without)
}
