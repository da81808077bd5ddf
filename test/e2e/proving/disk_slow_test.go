package proving

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// For an epoch each flush of Postgres's log takes 100 ms, which is most of a round of hare. Nothing is
// lost or signed twice, and the network recovers.
func TestSlowDisk(t *testing.T) {
	needs.Suite(t)
	s, _, db := harness.NewWithServers(t)
	s.Start()
	s.AwaitBlocks(4)
	before := s.States()
	before = before[:len(before)-2] // the votes for the last ones are still to come

	db.Configure("SET commit_siblings = 0", "SET commit_delay = 100000")
	s.AwaitLayer(s.Status().Current + harness.QuickPerEpoch)
	db.Configure("RESET commit_delay")
	back := s.Status()
	s.Reach(back.Current + 4)
	s.AwaitBlocks(4)
	t.Logf("the disk is fast again in layer %d, with layer %d applied; healthy in layer %d",
		back.Current, back.Applied, s.Status().Current)
	require.Equal(t, before, s.States()[:len(before)])
	s.RequireNoneMalicious()
}
