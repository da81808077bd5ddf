package system

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// A network is killed with SIGKILL twenty times, at random times, also while it starts. It resumes
// each time, without equivocation, and recovers.
func TestStandalone_RecoversAfterTwentyKills(t *testing.T) {
	needs.Suite(t)
	s := harness.NewStandalone(t, "--identities", "3")
	seed := uint64(time.Now().UnixNano())
	t.Logf("seed %d", seed)
	rng := rand.New(rand.NewPCG(seed, 1))
	s.Start()
	s.Reach(harness.QuickFirst + 1)
	before := s.Status().Applied
	for kill := range 20 {
		// Between the middle of a start and the middle of a layer.
		moment := time.After(time.Duration(rng.Int64N(int64(5 * time.Second))))
		if kill%4 == 3 {
			s.Await()
		}
		<-moment
		s.Kill()
		s.Launch()
	}
	s.Await()
	now := s.Status()
	require.GreaterOrEqual(t, now.Applied, before, "what was applied stays")
	s.AwaitRecovery()
	s.RequireNoneMalicious()
	// Only epochs whose deadlines passed during a kill may be missed.
	require.Len(t, s.SmeshersIn(1), 3)
	require.Eventually(t, func() bool { return len(s.SmeshersIn(s.Status().Current/harness.QuickPerEpoch)) == 3 },
		2*time.Minute, 500*time.Millisecond)
	s.Interrupt()
}
