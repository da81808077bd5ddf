package multinode

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// A network with one process per service recovers after SIGKILL of each of them, including
// nats-server and Postgres.
func TestSplit_RecoversAfterKillOfEachProcess(t *testing.T) {
	needs.Suite(t)
	s := harness.StartSplit(t, []string{"local.key", "b.key", "c.key", "d.key"})
	s.Reach(harness.QuickFirst + 2)
	for _, name := range append(slices.Clone(harness.Replicas), "nats-server", "postgres") {
		s.Kill(name)
	}
	s.AwaitAnswer()
	killed := s.Status()
	s.AwaitRecovery()
	s.RequireNoneMalicious()
	for epoch := uint32(1); epoch < s.Status().Current/harness.QuickPerEpoch; epoch++ {
		require.Len(t, s.SmeshersIn(epoch), 4, "epoch %d", epoch)
	}
	t.Logf("killed in layer %d, healthy in layer %d", killed.Current, s.Status().Current)
}
