package soak

import (
	"flag"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

var epochs = flag.Int("epochs", 200, "the number of epochs after the first payment, at least 4")

const (
	identities     = 6
	layersPerEpoch = 3
)

// settings give epochs of nine seconds. The tortoise's window is short, so that it is full early.
var settings = map[string]any{
	"main": map[string]any{
		"layer-duration": "3s", "layers-per-epoch": layersPerEpoch, "atx-grade-delay": "500ms",
		"db-prune-interval": "30s",
	},
	"poet": map[string]any{
		"phase-shift": "4500ms", "cycle-gap": "7500ms", "grace-period": "4s",
		"positioning-atx-selection-timeout": "1500ms", "poet-request-timeout": "6s", "retry-delay": "200ms",
	},
	"hare3":    map[string]any{"preround-delay": "900ms", "round-duration": "200ms", "iterations-limit": 2},
	"tortoise": map[string]any{"tortoise-window-size": 30},
	"beacon": map[string]any{
		"beacon-rounds-number": 2, "beacon-grace-period-duration": "2s", "beacon-proposal-duration": "1s",
		"beacon-first-voting-round-duration": "2s",
		"beacon-voting-round-duration":       "1s", "beacon-weak-coin-round-duration": "1s",
	},
	"smeshing": map[string]any{"smeshing-opts": map[string]any{"smeshing-opts-scrypt": map[string]any{"n": 2}}},
	"smeshery": map[string]any{"poet-pow-difficulty": 1},
}

// soak is a node under test.
type soak struct {
	t        *testing.T
	node     *harness.Node
	db       *pgx.Conn
	wait     harness.Waiter
	console  string
	coinbase string
}

func TestSoak(t *testing.T) {
	needs.Suite(t)
	s := start(t)
	s.spawnAccount()
	s.keepStreamsOpen()
	first := s.node.Status().Current / layersPerEpoch
	var samples []sample
	var tablesAtHalf map[string]tableSize
	for epoch := 1; epoch <= *epochs; epoch++ {
		s.node.AwaitLayer((first + uint32(epoch)) * layersPerEpoch)
		s.wallet("send", s.coinbase, "1SMH", "--wait=false")
		s.visit(epoch)
		samples = append(samples, s.sample(epoch))
		if epoch == *epochs/2 {
			tablesAtHalf = s.tables()
		}
	}
	reportTables(t, tablesAtHalf, s.tables(), *epochs-*epochs/2)
	checkGrowth(t, samples)
	s.checkWork()
}

func start(t *testing.T) *soak {
	s := &soak{
		t:       t,
		node:    harness.NewStandalone(t, "--identities", strconv.Itoa(identities), "--pprof-server"),
		wait:    harness.Waiter{Test: t, Interval: time.Second, Timeout: 3 * time.Minute},
		console: porttest.Reserve(t),
	}
	replace := func(name, value string) { s.node.Args[slices.Index(s.node.Args, name)+1] = value }
	replace("--config", harness.ConfigFile(t, settings))
	replace("--console-listener", s.console)
	// By default a profile has one sample for 512 kB, which would hide a slow leak.
	s.node.Env = []string{"GODEBUG=memprofilerate=16384"}
	s.node.Start()
	s.db = s.node.Database()
	return s
}

func (s *soak) count(rows string) int {
	n, err := store.Query[int](s.t.Context(), s.db, "SELECT count(*) FROM "+rows).One()
	require.NoError(s.t, err)
	return n
}

// checkWork fails for a node that was mostly idle, because such a node shows no leak.
func (s *soak) checkWork() {
	possibleATXs := *epochs * identities
	possibleBlocks := *epochs * layersPerEpoch
	assert.Greater(s.t, s.count("activation.atxs"), possibleATXs*3/4, "ATXs")
	assert.Greater(s.t, s.count("state.blocks"), possibleBlocks*3/4, "blocks")
	transactions := 1 + *epochs // the spawn, and the payments
	s.wait.Await("each payment is executed", func() bool { return s.count("state.results") == transactions })
	s.node.RequireNoneMalicious()
}
