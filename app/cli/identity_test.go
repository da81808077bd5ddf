package cli

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/database"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
)

// The commands work without a private listener, and every change is in the audit.
func TestIdentity_OfARunningAndAStoppedNode(t *testing.T) {
	needs.Time(t)
	dir, file := place(t), filepath.Join(t.TempDir(), "records.json")
	command := commandsOf(t, "--data-dir", dir)
	poet := porttest.Reserve(t)
	standalone := func() (stop func() int) {
		out, stop := start(t, "standalone", "--data-dir", dir, "--grpc-public-listener", "127.0.0.1:0",
			"--grpc-private-listener", "", "--poet-listener", poet, "--metrics-listener", "127.0.0.1:0")
		await(t, out, `identity local [0-9a-f]{8}: `)
		return stop
	}
	stop := standalone()
	require.Regexp(t, `new.key [0-9a-f]{64}`, command(exitOK, "identity", "create", "new.key"))
	require.Contains(t, command(exitOK, "identity", "create", "--prefix", "rack"), "rack-0001.key")
	require.Contains(t, command(exitError, "identity", "create", "new.key"), "exists already")
	require.Contains(t, command(exitError, "identity", "create", "far.key", "--placement", "rakc"), `"rakc" names no`)
	require.Contains(t, commandsOf(t, "--data-dir", dir+"x")(exitError, "identity", "list"), "no such file")
	require.Contains(t, command(exitOK, "identity", "export", "new", file), "new is retired")
	require.Regexp(t, `new.key +[0-9a-f]{10} +retired +retired \(exported\)`, command(exitOK, "identity", "list"))
	require.Regexp(t, `state +retired`, command(exitOK, "identity", "info", "new"))
	for _, args := range [][]string{
		{"identity", "import", file, "--yes"}, {"identity", "resume", "--all", "--yes"}, {"node", "migrate"},
	} {
		require.Contains(t, command(exitError, args...), "stop the node first")
	}
	require.Zero(t, stop())

	require.Regexp(t, `(?m)^new.key +[0-9a-f]{64}$`, command(exitOK, "identity", "list"))
	require.Contains(t, command(exitError, "identity", "initialize", "new"), "no node is running")
	require.Contains(t, command(exitError, "identity", "import", file), "cancels the identities for ever")
	require.Contains(t, command(exitOK, "identity", "import", file, "--yes"), "imported the records")
	require.Contains(t, command(exitError, "identity", "export", "new", file+"2"), "it is listening")
	require.NoError(t, os.WriteFile(file+"4", []byte(`{"version":7}`), 0o600))
	require.Contains(t, command(exitError, "identity", "import", file+"4", "--yes"), "version 7")

	stop = standalone()
	cfg, _, err := config.Resolve(config.Input{Path: filepath.Join(dir, datadir.NetworkFile)})
	require.NoError(t, err)
	params, err := cfg.Params()
	require.NoError(t, err)
	old, _, _ := formerNode(t, &params, "old.key")
	commandsOf(t, "--config", filepath.Join(dir, datadir.NetworkFile))(
		exitOK, "identity", "pack", old, "--out", file+"3")
	require.Contains(t, command(exitOK, "identity", "import", file+"3", "--yes"), "imported 1 identities")
	audit := command(exitOK, "node", "audit")
	require.Zero(t, stop())
	require.Regexp(t, `socket\) +Add identities new.key +done`, audit)
	require.Regexp(t, `socket\) +Retire and export new.key \S+ +done`, audit)
	require.Regexp(t, `socket\) +Import the key of old-\w{10}.key .* +done`, audit)
	require.Regexp(t, `node stopped\) +Import the records of \S+ +done`, audit)
	require.Regexp(t, `node stopped\) +Import the records of \S+ .*version 7`, audit)
}

func TestIdentity_CreatesNoDatabaseForARefusedFile(t *testing.T) {
	dir, file := place(t), filepath.Join(t.TempDir(), "records.json")
	prepared(t, dir)
	require.NoError(t, os.WriteFile(file, []byte(`{"version":7}`), 0o600))
	require.Contains(t, commandsOf(t, "--data-dir", dir)(exitError, "identity", "import", file, "--yes"), "version 7")
	require.False(t, database.Exists("", dir))
}

func TestIdentity_NeitherMigratesNorJoinsARunningNode(t *testing.T) {
	needs.Time(t)
	dir, url := place(t), storetest.URL(t, node.Schemas()...)
	prepared(t, dir)
	owner, err := store.Connect(t.Context(), url)
	require.NoError(t, err)
	defer func() { _ = owner.Close(context.Background()) }()
	command, file := commandsOf(t, "--data-dir", dir, "--database", url), filepath.Join(t.TempDir(), "records.json")
	command(exitOK, "identity", "export", "local", file)
	refused := func(sql, reason string) {
		_, err := owner.Exec(t.Context(), sql)
		require.NoError(t, err)
		for _, args := range [][]string{
			{"export", "local", file + "2"}, {"import", file, "--yes"}, {"resume", "--all", "--yes"},
		} {
			require.Contains(t, command(exitError, append([]string{"identity"}, args...)...), reason)
		}
	}
	refused(`INSERT INTO activation.lease_holders VALUES ('one', now() + interval '1 day');
		INSERT INTO activation.members VALUES ('one', '', 'one')`, "activation runs on this database (one)")
	refused("DELETE FROM activation.members; DROP SCHEMA poet CASCADE", "run smeshery node migrate")
	command(exitOK, "node", "migrate")
	command(exitOK, "identity", "resume", "local", "--yes")
}

func TestIdentityCreate_ReplacesNoLostKey(t *testing.T) {
	url := storetest.URL(t, node.Schemas()...)
	create := func() string {
		return commandsOf(t, "--data-dir", place(t), "--database", storetest.Services(t, url))(
			exitOK, "identity", "create", "--total")
	}
	name, _, _ := strings.Cut(create(), " ")
	_, err := storetest.Open(t, url, "").Exec(t.Context(),
		"INSERT INTO activation.steps (node_id, name, step) VALUES (sha256(''), $1, 'published')", name)
	require.NoError(t, err)
	require.Contains(t, create(), "created nothing: "+name)
}

// The identity would be retired before its records are written.
func TestIdentityExport_ChecksItsFileFirst(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "typo", "a.json")
	out := commandsOf(t, "--data-dir", dir)(exitError, "identity", "export", "a", file)
	require.Contains(t, out, "a.json cannot be written")
}
