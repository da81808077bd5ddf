package harness

import (
	"encoding/hex"
	"slices"
	"time"

	"github.com/stretchr/testify/require"
)

// Reach waits until a layer is applied.
func (s *API) Reach(applied uint32) {
	s.t.Helper()
	require.Eventually(s.t, func() bool {
		s.requireRunning()
		return s.Status().Applied >= applied
	}, 5*time.Minute, 100*time.Millisecond)
}

// AwaitLayer waits until a layer has begun.
func (s *API) AwaitLayer(layer uint32) {
	s.t.Helper()
	require.Eventually(s.t, func() bool { return s.Status().Current >= layer }, time.Minute, 20*time.Millisecond)
}

// AwaitRecovery waits until all layers of the last epoch have a block.
func (s *API) AwaitRecovery() {
	s.t.Helper()
	s.AwaitBlocks(QuickPerEpoch)
}

// AwaitBlocks waits until the last n layers all have a block. The duration depends on the protocol:
// layers without ballots are decided by weak coins after enough later votes.
func (s *API) AwaitBlocks(n uint32) {
	s.t.Helper()
	require.Eventually(s.t, func() bool {
		st := s.Status()
		if st.Applied+3 < st.Current {
			return false
		}
		for _, l := range s.Layers(st.Applied-n+1, st.Applied) {
			if !l.HasBlock() {
				return false
			}
		}
		return true
	}, 6*time.Minute, 500*time.Millisecond)
}

// AwaitPublished waits for the ATXs of an epoch, at most until it ends.
func (s *API) AwaitPublished(epoch uint32, identities int) {
	s.t.Helper()
	require.Eventually(s.t, func() bool {
		return len(s.SmeshersIn(epoch)) == identities || s.Status().Current/QuickPerEpoch > epoch
	}, 2*time.Minute, 100*time.Millisecond)
	require.Len(s.t, s.SmeshersIn(epoch), identities)
}

// AwaitATXs returns an epoch from first on in which all of some identities, in hex, have published.
func (s *API) AwaitATXs(first uint32, ids ...string) (epoch uint32) {
	s.t.Helper()
	require.Eventually(s.t, func() bool {
		epoch = max(first, s.Status().Current/QuickPerEpoch)
		published := s.SmeshersIn(epoch)
		return !slices.ContainsFunc(ids, func(id string) bool {
			raw, _ := hex.DecodeString(id)
			return published[string(raw)] == 0
		})
	}, 8*QuickPerEpoch*QuickLayer, 200*time.Millisecond)
	return epoch
}

// AwaitAnswer waits until the API is available.
func (s *API) AwaitAnswer() {
	s.t.Helper()
	require.Eventually(s.t, func() bool {
		s.requireRunning()
		return s.Answers()
	}, time.Minute, 50*time.Millisecond)
}
