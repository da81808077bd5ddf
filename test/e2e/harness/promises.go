package harness

import (
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/wire"
)

// malicious returns the identities with a malfeasance proof.
func (s *API) malicious() (proven []wire.NodeID) {
	s.t.Helper()
	var page struct{ Proofs []struct{ Smesher []byte } }
	s.Ask("MalfeasanceService/List", map[string]any{"limit": 100}, &page)
	for _, p := range page.Proofs {
		proven = append(proven, wire.NodeID(p.Smesher))
	}
	return proven
}

// RequireNoneMalicious requires that the node has no malfeasance proof.
func (s *API) RequireNoneMalicious() {
	s.t.Helper()
	require.Empty(s.t, s.malicious(), "identities with a malfeasance proof")
}

// AwaitMalicious waits until exactly these identities have malfeasance proofs.
func (s *API) AwaitMalicious(expected []wire.NodeID) {
	s.t.Helper()
	var proven []wire.NodeID
	require.Eventually(s.t, func() bool {
		proven = s.malicious()
		return len(proven) == len(expected)
	}, time.Minute, 100*time.Millisecond)
	require.ElementsMatch(s.t, expected, proven)
}

// RequireOneATXEach requires that so many identities have published in an epoch, and none of them twice.
func (s *API) RequireOneATXEach(epoch uint32, identities int) {
	s.t.Helper()
	smeshers := s.SmeshersIn(epoch)
	require.Len(s.t, smeshers, identities, "epoch %d", epoch)
	for _, n := range smeshers {
		require.Equal(s.t, 1, n, "epoch %d", epoch)
	}
}

// RequireRewards compares rewards with the subsidy schedule: their sum is the layer's subsidy, except
// for rounding by less than a smidge per smesher.
func (s *API) RequireRewards(last uint32, identities int) {
	s.t.Helper()
	paid := uint64(0)
	sums := make(map[uint32]uint64)
	count := make(map[uint32]int)
	all := s.Rewards(QuickFirst, last)
	for _, r := range all {
		require.Equal(s.t, r.LayerReward, r.Total, "there were no fees")
		sums[r.Layer] += uint64(r.LayerReward)
		count[r.Layer]++
	}
	schedule := rewards.NewSchedule()
	for _, l := range s.Layers(QuickFirst, last) {
		if !l.HasBlock() {
			require.Zero(s.t, sums[l.Number])
			continue
		}
		subsidy := schedule.Subsidy(l.Number - QuickFirst + 1)
		require.LessOrEqual(s.t, sums[l.Number], subsidy, "layer %d", l.Number)
		require.Less(s.t, subsidy-sums[l.Number], uint64(count[l.Number]), "layer %d", l.Number)
		require.LessOrEqual(s.t, count[l.Number], identities)
		paid += sums[l.Number]
	}
	require.NotZero(s.t, paid)
}

// RequireNoServiceMissed requires that no start or stop of a node let one service miss another, or made NATS warn.
// Other warnings are about deadlines of the protocol, which depend on the machine in networks as fast as these.
func (s *Node) RequireNoServiceMissed() {
	s.t.Helper()
	for line := range strings.Lines(s.Logged()) {
		if strings.Contains(line, "level=WARN") || strings.Contains(line, "level=ERROR") {
			require.Contains(s.t, line, " service=")
			require.NotRegexp(s.t, `no responders|service is stopping`, line)
		}
	}
}
