package commands

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// The commands work without a private listener, and every change is in the audit.
// Without smeshing, no worker stores a step for a new identity.
func TestIdentity_GetsTheNextNameWhileSmeshingIsStopped(t *testing.T) {
	needs.Time(t)
	dir := newDir(t)
	cli := harness.CLI{T: t, DataDir: dir}
	launch(t, dir, standalone(t, "--grpc-private-listener=")...).AwaitMatch(`identity local [0-9a-f]{8}: `)
	cli.Run("node", "stop-smeshing")
	require.Contains(t, cli.Run("identity", "create", "--count", "101"), "identity-0001.key to identity-0101.key")
	require.Contains(t, cli.Run("identity", "create"), "identity-0102.key")
	require.Regexp(t, `identity-0102.key +[0-9a-f]{10} +pending`, cli.Run("identity", "list"))
}

func TestIdentity_OfARunningAndAStoppedNode(t *testing.T) {
	needs.Time(t)
	dir, file := newDir(t), filepath.Join(t.TempDir(), "records.json")
	cli := harness.CLI{T: t, DataDir: dir}
	node := launch(t, dir, standalone(t, "--grpc-private-listener=")...)
	node.AwaitMatch(`identity local [0-9a-f]{8}: `)
	require.Regexp(t, `new.key [0-9a-f]{64}`, cli.Run("identity", "create", "new.key"))
	require.Contains(t, cli.Run("identity", "create", "--prefix", "rack"), "rack-0001.key")
	require.Contains(t, cli.Refused("identity", "create", "new.key"), "already exists")
	require.Contains(t, cli.Refused("identity", "create", "x.key", "new.key", "--dry-run"), "already exists")
	require.Contains(t, cli.Refused("identity", "create", "x.key", "x.key"), "given twice")
	require.Contains(t, cli.Refused("identity", "create", "far.key", "--placement", "rakc"), `"rakc" matches no`)
	harness.RequireRefusal(t, []string{"identity", "list", "--data-dir", dir + "x"}, "does not exist")
	require.Contains(t, cli.Run("identity", "export", "new", file), "new is retired")
	require.Regexp(t, `new.key +[0-9a-f]{10} +retired +retired \(exported\)`, cli.Run("identity", "list"))
	require.Regexp(t, `state +retired`, cli.Run("identity", "info", "new"))
	for _, args := range [][]string{
		{"identity", "import", file, "--yes"}, {"identity", "resume", "--all", "--yes"}, {"node", "migrate"},
	} {
		require.Contains(t, cli.Refused(args...), "stop the node first")
	}
	node.Interrupt()

	require.Regexp(t, `(?m)^new.key +[0-9a-f]{64}$`, cli.Run("identity", "list"))
	require.Contains(t, cli.Refused("identity", "initialize", "new"), "no node is running")
	require.Contains(t, cli.Refused("identity", "import", file), "cancel the identities permanently")
	require.Contains(t, cli.Run("identity", "import", file, "--yes"), "imported the records")
	require.Contains(t, cli.Refused("identity", "export", "new", file+"2"), "it is listening")
	require.NoError(t, os.WriteFile(file+"4", []byte(`{"version":7}`), 0o600))
	require.Contains(t, cli.Refused("identity", "import", file+"4", "--yes"), "version 7")

	node.Launch()
	node.AwaitMatch(`identity local [0-9a-f]{8}: `)
	cfg, _, err := config.Resolve(config.Input{Path: filepath.Join(dir, datadir.NetworkFile)})
	require.NoError(t, err)
	params, err := cfg.Params()
	require.NoError(t, err)
	old, _, _ := historytest.FormerNode(t, &params, "old.key")
	harness.Stdout(t, "identity", "pack", old, "--out", file+"3", "--config", filepath.Join(dir, datadir.NetworkFile))
	require.Contains(t, cli.Run("identity", "import", file+"3", "--yes"), "imported 1 identity")
	audit := cli.Run("node", "audit")
	node.Interrupt()
	require.Regexp(t, `socket\) +Add identities new.key +done`, audit)
	require.Regexp(t, `socket\) +Retire and export new.key \S+ +done`, audit)
	require.Regexp(t, `socket\) +Import the key of old-\w{10}.key .* +done`, audit)
	require.Regexp(t, `node stopped\) +Import the records of \S+ +done`, audit)
	require.Regexp(t, `node stopped\) +Import the records of \S+ .*version 7`, audit)
}
