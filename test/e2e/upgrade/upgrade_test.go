package upgrade

import (
	"context"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

const (
	// Two identities have their data on the node, and one on a storage worker.
	identities = 3
	perEpoch   = harness.QuickPerEpoch

	// lasting are the files that a running node never writes again.
	lasting = `/identities/[^/]+\.key$|/postdata_\d+\.bin$|/(wallet\.json|genesis\.json|seed)$`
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
func TestUpgrade_OfAnEarningNode(t *testing.T) {
	needs.Suite(t)
	upgraded := harness.Program(t) // building it must not prolong the stop
	node, worker, disk := startLastRelease(t)
	payee := useLastRelease(t, node)
	epoch := awaitRegistrations(t, node)
	before := viewOf(t, node, payee, node.Status().Applied, epoch)
	node.Interrupt()
	original := filesIn(t, lasting, node.Dir, disk)
	require.GreaterOrEqual(t, len(original), 2*identities)
	// The slow comparisons use this copy later, so that the stop is as short as a real one.
	backup := node.Dir + "-backup"
	run(t, "cp", "-a", node.Dir, backup)

	node.Program = upgraded
	node.Start()
	upgradeRefusedWorker(t, node, worker)
	node.AwaitPublished(epoch+1, identities)
	node.AwaitPublished(epoch+2, identities)
	awaitRewards(t, node, (epoch+2)*perEpoch)
	after := viewOf(t, node, payee, before.lastLayer, epoch)
	node.RequireNoneMalicious()
	node.Interrupt()

	t.Run("settings, history and balances are the same", func(t *testing.T) { require.Equal(t, before, after) })
	t.Run("keys and labels are untouched", func(t *testing.T) {
		require.Equal(t, original, filesIn(t, lasting, node.Dir, disk))
	})
	t.Run("the streams of NATS are deleted", func(t *testing.T) {
		require.DirExists(t, filepath.Join(backup, "nats", "jetstream"))
		require.NoDirExists(t, filepath.Join(node.Dir, "nats"))
	})
	t.Run("each identity has one chain of ATXs", func(t *testing.T) { hasUnbrokenChains(t, node.Dir) })
	t.Run("the migration keeps all rows and files", func(t *testing.T) { migrationKeepsAll(t, backup) })
	t.Run("the last release refuses the migrated data", func(t *testing.T) { lastReleaseRefuses(t, backup, node) })
	t.Run("the last release refuses the used data", func(t *testing.T) { lastReleaseRefuses(t, node.Dir, node) })
}

// startLastRelease returns a running standalone network, its storage worker, and the disk of that.
func startLastRelease(t *testing.T) (node, worker *harness.Node, disk string) {
	program := lastRelease(t)
	listener := porttest.Reserve(t)
	node = harness.NewStandalone(t, "--config", harness.ConfigFile(t, settings),
		"--identities", "2", "--worker-listener", listener)
	node.Program = program
	node.Start()

	disk = t.TempDir()
	worker = harness.NewNode(t, filepath.Join(harness.DataDir(t), "worker"), "run", "storage-worker", listener,
		"--name", "rack", "--disk", "d1="+disk, "--allow-system-disk", "--metrics-listener", "127.0.0.1:0")
	worker.Args = append(worker.Args, invite(t, program, node)...)
	worker.Program = program
	worker.Launch()
	require.Eventually(t, func() bool {
		return strings.Contains(run(t, program, "disk", "list", "--data-dir", node.Dir), "rack")
	}, time.Minute, time.Second)
	run(t, program, "identity", "create", "far.key", "--units", "1", "--placement", "rack", "--data-dir", node.Dir)
	return node, worker, disk
}

// useLastRelease gives an identity its own coinbase, and makes a payment. It returns the payee.
func useLastRelease(t *testing.T, node *harness.Node) (payee string) {
	command := func(args ...string) { run(t, node.Program, append(args, "--data-dir", node.Dir)...) }
	command("reward", "set-coinbase", account(1), "far.key")
	require.Eventually(t, func() bool {
		return slices.ContainsFunc(node.Rewards(0, node.Status().Current),
			func(r harness.Reward) bool { return r.Coinbase != account(1) })
	}, 8*time.Minute, time.Second, "the wallet gets no reward")
	command("wallet", "spawn", "--wait")
	command("wallet", "send", account(2), "1SMH", "--wait")
	return account(2)
}

// account returns an address of a standalone network whose key nobody has.
func account(n byte) string {
	var a wire.Address
	a[len(a)-1] = n
	return address.Text("standalone", a)
}

// upgradeRefusedWorker waits until both sides say why the worker is refused. Upgraded, it needs no new invitation.
func upgradeRefusedWorker(t *testing.T, node, worker *harness.Node) {
	require.Eventually(t, func() bool {
		listed, _ := harness.CLI{T: t, DataDir: node.Dir}.Try("worker", "list")
		isTold := strings.Contains(worker.Output(), "run the same Smeshery release")
		return isTold && strings.Contains(listed, "its release differs")
	}, time.Minute, 500*time.Millisecond)
	worker.Interrupt()
	worker.Program = harness.Program(t)
	worker.Launch()
}

// invite returns the flags with which the storage worker joins a node.
func invite(t *testing.T, program string, node *harness.Node) []string {
	printed := run(t, program, "worker", "invite", "rack", "--data-dir", node.Dir)
	_, token, found := strings.Cut(printed, "--token ")
	require.True(t, found, printed)
	return []string{"--token", strings.Fields(token)[0], "--copy-listener", "127.0.0.1:0"}
}

// awaitRegistrations returns in the last layer of an epoch in which all identities have published.
func awaitRegistrations(t *testing.T, node *harness.Node) (epoch uint32) {
	require.Eventually(t, func() bool {
		layer := node.Status().Current
		epoch = layer / perEpoch
		return len(node.SmeshersIn(epoch)) == identities && layer%perEpoch < perEpoch-1
	}, 5*time.Minute, time.Second)
	node.AwaitLayer((epoch+1)*perEpoch - 1)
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

// migrationKeepsAll compares all files, and all columns that keep their names and types. A migration's own test has the
// other columns.
func migrationKeepsAll(t *testing.T, dir string) {
	files := storedFiles(t, dir)
	before := contentsOf(t, dir)
	require.Equal(t, identities, before.rows["activation.signing_records"])
	harness.Stdout(t, "node", "migrate", "--data-dir", dir)
	require.Subset(t, storedFiles(t, dir), files)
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

// lastReleaseRefuses starts the last release in a directory as the node was started, and runs commands that write.
func lastReleaseRefuses(t *testing.T, dir string, node *harness.Node) {
	files := storedFiles(t, dir)
	rows := contentsOf(t, dir)
	for _, args := range [][]string{
		node.Args,
		{"node", "migrate"},
		{"identity", "export", "far.key", filepath.Join(t.TempDir(), "far.json")},
		{"identity", "resume", "--all", "--yes"},
	} {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		args = slices.Concat(args, []string{"--data-dir", dir})
		out, err := exec.CommandContext(ctx, lastRelease(t), args...).CombinedOutput()
		cancel()
		require.EqualError(t, err, "exit status 2", "%v: %s", args, out)
		require.Contains(t, string(out), "use the newer release", args)
		require.Equal(t, files, storedFiles(t, dir), args)
	}
	require.Equal(t, rows, contentsOf(t, dir))
}
