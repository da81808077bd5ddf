package test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/rewards"
)

// A network of three identities runs for four epochs, is stopped with SIGINT, and resumes.
func TestStandalone_FourEpochs(t *testing.T) {
	const identities = 3
	s := newStandalone(t, "--identities", "3")
	s.start()
	s.reach(quickFirst + 6)
	require.Less(t, s.interrupt(), 5*time.Second)
	s.start()
	const last = 4*quickPerEpoch + 2
	s.reach(last + 1)
	s.checkLayers(last)
	s.checkRewards(last, identities)
	for epoch := uint32(1); epoch <= 3; epoch++ {
		smeshers := s.smeshersIn(epoch)
		require.Len(t, smeshers, identities, "epoch %d", epoch)
		for _, n := range smeshers {
			require.Equal(t, 1, n)
		}
	}
	require.Zero(t, s.malicious())
	require.Less(t, s.interrupt(), 5*time.Second)
	requireNoServiceMissed(t, s.dir)
}

// requireNoServiceMissed requires that no start or stop of a node let one service miss another, or made NATS warn.
// Other warnings are about deadlines of the protocol, which depend on the machine in networks as fast as these.
func requireNoServiceMissed(t *testing.T, dir string) {
	t.Helper()
	log, err := os.ReadFile(filepath.Join(dir, "smeshery.log"))
	require.NoError(t, err)
	for line := range strings.Lines(string(log)) {
		if strings.Contains(line, "level=WARN") || strings.Contains(line, "level=ERROR") {
			require.Contains(t, line, " service=")
			require.NotRegexp(t, `no responders|service is stopping`, line)
		}
	}
}

// checkLayers requires a block in every layer, except for those during the stop, and those without
// a committee because of it.
func (s *standalone) checkLayers(last uint32) {
	s.t.Helper()
	list := s.layers(quickFirst, last)
	require.Len(s.t, list, int(last-quickFirst+1))
	var without []uint32
	for _, l := range list {
		require.NotEqual(s.t, "LAYER_STATUS_UNSPECIFIED", l.Status, "layer %d", l.Number)
		if !l.hasBlock() {
			without = append(without, l.Number)
		}
	}
	s.t.Logf("layers without a block: %v", without)
	require.LessOrEqual(s.t, len(without), 6, "layers without a block: %v", without)
}

// checkRewards compares rewards with the subsidy schedule: their sum is the layer's subsidy, except
// for rounding by less than a smidge per smesher.
func (s *standalone) checkRewards(last uint32, identities int) {
	s.t.Helper()
	paid, sums, count := uint64(0), make(map[uint32]uint64), make(map[uint32]int)
	all := s.rewards(quickFirst, last)
	for _, r := range all {
		require.Equal(s.t, r.LayerReward, r.Total, "there were no fees")
		sums[r.Layer] += uint64(r.LayerReward)
		count[r.Layer]++
	}
	schedule := rewards.NewSchedule()
	for _, l := range s.layers(quickFirst, last) {
		if !l.hasBlock() {
			require.Zero(s.t, sums[l.Number])
			continue
		}
		subsidy := schedule.Subsidy(l.Number - quickFirst + 1)
		require.LessOrEqual(s.t, sums[l.Number], subsidy, "layer %d", l.Number)
		require.Less(s.t, subsidy-sums[l.Number], uint64(count[l.Number]), "layer %d", l.Number)
		require.LessOrEqual(s.t, count[l.Number], identities)
		paid += sums[l.Number]
	}
	require.NotZero(s.t, paid)
}
