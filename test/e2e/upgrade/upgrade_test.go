package upgrade

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

const (
	// Two identities have their data on the node, and one on a storage worker.
	identities = 3
	perEpoch   = harness.QuickPerEpoch

	keysAndLabels = `/identities/[^/]+\.key$|/postdata_\d+\.bin$`
)

// An epoch has 64 seconds. The PoET begins its round in second 50, and the cycle gap is long enough for a restart.
var settings = map[string]any{
	"main": map[string]any{
		"layer-duration": "8s", "layers-per-epoch": perEpoch, "atx-grade-delay": "3s", "tick-size": 1,
	},
	"poet": map[string]any{
		"phase-shift": "50s", "cycle-gap": "48s", "grace-period": "20s",
		"positioning-atx-selection-timeout": "2s", "poet-request-timeout": "6s",
	},
	"hare3":  map[string]any{"preround-delay": "2s", "round-duration": "400ms"},
	"beacon": harness.Quick["beacon"],
}

// The node stops when its identities have registered with the PoET, so the next ATXs need the work of both releases.
// The storage worker stays on the last release, as one on another machine does for a while.
func TestUpgrade_OfAnEarningNode(t *testing.T) {
	needs.Suite(t)
	node, disk := startLastRelease(t)
	epoch := awaitEarning(t, node)
	node.AwaitLayer((epoch+1)*perEpoch - 1)
	node.Interrupt()
	original := filesIn(t, keysAndLabels, node.Dir, disk)
	require.GreaterOrEqual(t, len(original), 2*identities)
	// The slow comparisons use this copy later, so that the stop is as short as a real one.
	backup := node.Dir + "-backup"
	run(t, "cp", "-a", node.Dir, backup)

	node.Program = harness.Program(t)
	node.Start()
	node.AwaitPublished(epoch+1, identities)
	node.AwaitPublished(epoch+2, identities)
	awaitRewards(t, node, (epoch+2)*perEpoch)
	node.Interrupt()

	node.Program = lastRelease(t)
	node.Start()
	epoch = node.Status().Current/perEpoch + 2 // this longer stop may have cost a registration
	node.Reach(epoch*perEpoch - 1)
	node.AwaitPublished(epoch, identities)
	node.RequireNoneMalicious()
	node.Interrupt()

	t.Run("keys and labels are untouched", func(t *testing.T) {
		require.Equal(t, original, filesIn(t, keysAndLabels, node.Dir, disk))
	})
	t.Run("each identity has one chain of ATXs", func(t *testing.T) { hasUnbrokenChains(t, node.Dir) })
	t.Run("the migration keeps all rows", func(t *testing.T) { migrationKeepsRows(t, backup) })
}

// startLastRelease returns a running standalone network, and the disk of its storage worker.
func startLastRelease(t *testing.T) (node *harness.Node, disk string) {
	program := lastRelease(t)
	listener := porttest.Reserve(t)
	node = harness.NewStandalone(t, "--config", harness.ConfigFile(t, settings),
		"--identities", "2", "--worker-listener", listener)
	node.Program = program
	node.Start()

	disk = t.TempDir()
	worker := harness.NewNode(t, filepath.Join(harness.DataDir(t), "worker"), "run", "storage-worker", listener,
		"--name", "rack", "--disk", "d1="+disk, "--allow-system-disk", "--metrics-listener", "127.0.0.1:0")
	worker.Args = append(worker.Args, invite(t, program, node)...)
	worker.Program = program
	worker.Launch()
	require.Eventually(t, func() bool {
		return strings.Contains(run(t, program, "disk", "list", "--data-dir", node.Dir), "rack")
	}, time.Minute, time.Second)
	run(t, program, "identity", "create", "far.key", "--units", "1", "--placement", "rack", "--data-dir", node.Dir)
	return node, disk
}

// invite returns the flags with which the storage worker joins a node.
func invite(t *testing.T, program string, node *harness.Node) []string {
	printed := run(t, program, "worker", "invite", "rack", "--data-dir", node.Dir)
	_, token, found := strings.Cut(printed, "--token ")
	require.True(t, found, printed)
	return []string{"--token", strings.Fields(token)[0], "--copy-listener", "127.0.0.1:0"}
}

// awaitEarning returns an epoch in which the node has earned, and all identities have published.
func awaitEarning(t *testing.T, node *harness.Node) (epoch uint32) {
	require.Eventually(t, func() bool {
		layer := node.Status().Current
		epoch = layer / perEpoch
		return len(node.SmeshersIn(epoch)) == identities && len(node.Rewards(0, layer)) > 0
	}, 8*time.Minute, time.Second)
	return epoch
}

// awaitRewards waits until each identity has a reward in a layer from first on.
func awaitRewards(t *testing.T, node *harness.Node, first uint32) {
	require.Eventually(t, func() bool {
		rewarded := make(map[string]bool)
		for _, reward := range node.Rewards(first, node.Status().Current) {
			rewarded[string(reward.Smesher)] = true
		}
		return len(rewarded) == identities
	}, 5*time.Minute, time.Second)
}

func hasUnbrokenChains(t *testing.T, dir string) {
	withDatabase(t, dir, func(conn *pgx.Conn) {
		linked, err := store.Query[bool](t.Context(), conn, `
			SELECT previous IS NOT DISTINCT FROM lag(id) OVER (PARTITION BY node_id ORDER BY publish_epoch)
			FROM activation.atxs`).All()
		require.NoError(t, err)
		require.GreaterOrEqual(t, len(linked), 4*identities)
		require.NotContains(t, linked, false)
	})
}

// migrationKeepsRows compares all columns that keep their names and types. A migration's own test has the others.
func migrationKeepsRows(t *testing.T, dir string) {
	before := contentsOf(t, dir)
	require.Equal(t, identities, before.rows["activation.signing_records"])
	harness.Stdout(t, "node", "migrate", "--data-dir", dir)
	after := contentsOf(t, dir)
	require.Subset(t, after.rows, before.rows)
	for c, expected := range before.values {
		if hash, kept := after.values[c]; kept {
			require.Equal(t, expected, hash, "%v", c)
		} else {
			t.Logf("converted, renamed or dropped: %v", c)
		}
	}
}
