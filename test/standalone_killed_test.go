package test

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A network is killed with SIGKILL twenty times, at random times, also while it starts. It resumes
// each time, without equivocation, and recovers.
func TestStandalone_RecoversAfterTwentyKills(t *testing.T) {
	s := newStandalone(t, "--identities", "3")
	seed := uint64(time.Now().UnixNano())
	t.Logf("seed %d", seed)
	rng := rand.New(rand.NewPCG(seed, 1))
	s.start()
	s.reach(quickFirst + 1)
	before := s.status().Applied
	for kill := range 20 {
		// Between the middle of a start and the middle of a layer.
		moment := time.After(time.Duration(rng.Int64N(int64(5 * time.Second))))
		if kill%4 == 3 {
			<-s.opened
		}
		<-moment
		s.kill()
		s.launch()
	}
	s.await()
	now := s.status()
	require.GreaterOrEqual(t, now.Applied, before, "what was applied stays")
	s.heal()
	require.Zero(t, s.malicious())
	// Only epochs whose deadlines passed during a kill may be missed.
	require.Len(t, s.smeshersIn(1), 3)
	require.Eventually(t, func() bool { return len(s.smeshersIn(s.status().Current/quickPerEpoch)) == 3 },
		2*time.Minute, 500*time.Millisecond)
	s.interrupt()
}

// heal waits until all layers of the last epoch have a block.
func (s *standalone) heal() {
	s.t.Helper()
	s.healthy(quickPerEpoch)
}

// healthy waits until the last n layers all have a block. The duration depends on the protocol:
// layers without ballots are decided by weak coins after enough later votes.
func (s *standalone) healthy(n uint32) {
	s.t.Helper()
	require.Eventually(s.t, func() bool {
		st := s.status()
		if st.Applied+3 < st.Current {
			return false
		}
		for _, l := range s.layers(st.Applied-n+1, st.Applied) {
			if !l.hasBlock() {
				return false
			}
		}
		return true
	}, 6*time.Minute, 500*time.Millisecond)
}
