package pause

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

const (
	night = 12 * time.Hour
	month = 30 * 24 * time.Hour
	year  = 365 * 24 * time.Hour
	// restartedLog is logged when a network has skipped its missed layers.
	restartedLog = "standalone network restarted"
)

// TestPaused stops a network with the shipped defaults for a night and for a month, and suspends it for a year.
func TestPaused(t *testing.T) {
	needs.Suite(t)
	t.Parallel()
	s := harness.NewStandalone(t)
	config := slices.Index(s.Args, "--config")
	s.Args = slices.Delete(s.Args, config, config+2)
	clock := harness.NewClock(t)
	s.Env = append(s.Env, clock.Env)
	s.Start()
	awaitReward(t, s, "the first start", time.Now())

	requirePaysAfter(t, s, "a night", func() {
		s.Interrupt()
		clock.Shift(night)
		s.Start()
	})
	requirePaysAfter(t, s, "a month", func() {
		s.Kill()
		clock.Shift(month)
		logged := len(s.Logged())
		s.Launch()
		s.AwaitLog(logged, restartedLog)
		s.Kill()
		s.Start()
	})
	requirePaysAfter(t, s, "a year", func() { s.AwaitRestart(func() { clock.Shift(month + year) }) })
}

// TestPaused_OldGenesisAndWrongClock begins years after its genesis. Its clock is then a year ahead for a moment.
// Afterwards it still counts a short pause and executes transactions, and its snapshot can be imported.
func TestPaused_OldGenesisAndWrongClock(t *testing.T) {
	needs.Suite(t)
	t.Parallel()
	s := harness.NewStandalone(t, "--genesis-time", "2023-06-08T05:30:00Z")
	clock := harness.NewClock(t)
	s.Env = append(s.Env, clock.Env)
	s.Start()
	awaitReward(t, s, "the first start", time.Now())

	requirePaysAfter(t, s, "a wrong clock", func() {
		s.AwaitRestart(func() { clock.Shift(year) })
		s.AwaitRestart(func() { clock.Shift(0) })
	})
	logged := len(s.Logged())
	requirePaysAfter(t, s, "a short pause", func() { clock.Shift(800 * harness.QuickLayer) })
	require.NotContains(t, s.Logged()[logged:], restartedLog, "these layers are counted")

	spawned := harness.CLI{T: t, DataDir: s.Dir}.Run("wallet", "spawn", "--wait", "--timeout", "1m", "--api", s.Public)
	require.Contains(t, spawned, "executed in layer")

	s.Interrupt()
	file := filepath.Join(t.TempDir(), "snapshot")
	harness.Stdout(t, "node", "snapshot", "export", file, "--data-dir", s.Dir)
	harness.Stdout(t, "node", "snapshot", "import", file, "--data-dir", filepath.Join(harness.DataDir(t), "copy"),
		"--config", filepath.Join(s.Dir, "network.json"))
}

// requirePaysAfter requires that a network pays again after a pause, and has kept its rewards and its balance.
func requirePaysAfter(t *testing.T, s *harness.Node, name string, pause func()) {
	t.Helper()
	applied := s.Status().Applied
	before := s.Rewards(0, applied)
	began := time.Now()
	pause()
	awaitReward(t, s, name, began)

	require.Equal(t, before, s.Rewards(0, applied))
	coinbase := s.Account(strings.TrimSpace(harness.Stdout(t, "wallet", "address", "--data-dir", s.Dir)))
	var earned harness.Number
	for _, reward := range s.Rewards(0, coinbase.Current.Layer) {
		earned += reward.Total
	}
	require.Equal(t, earned, coinbase.Current.Balance)
	s.RequireNoneMalicious()
	require.NotRegexp(t, `\bhung\b`, s.Logged()+s.Output())
}

// awaitReward waits for a reward in a layer that has yet to begin, for the five minutes that the tutorials promise.
func awaitReward(t *testing.T, s *harness.Node, after string, began time.Time) {
	t.Helper()
	next := s.Status().Current + 1
	require.Eventually(t, func() bool {
		applied := s.Status().Applied
		return applied >= next && len(s.Rewards(next, applied)) > 0
	}, 5*time.Minute-time.Since(began), time.Second, "no reward after %s", after)
	t.Logf("first reward after %s: %v", after, time.Since(began).Round(time.Second))
}
