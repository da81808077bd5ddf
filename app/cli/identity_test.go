package cli

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/database"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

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
		INSERT INTO activation.members VALUES ('one', '', 'one')`, "activation is running on this database (one)")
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
