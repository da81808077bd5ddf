package cli

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/pkg/network"
)

// importOf returns a function that imports an old directory into a new node, and that node's directory of keys.
func importOf(t *testing.T, old string) (command func(code int, flags ...string) string, keys string) {
	dir := t.TempDir()
	run := commandsOf(t, "--preset", "testnet", "--data-dir", dir, "--database", storetest.URL(t, node.Schemas()...))
	return func(code int, flags ...string) string {
		return run(code, append([]string{"identity", "import", old}, flags...)...)
	}, filepath.Join(dir, keyfile.Dir)
}

func TestIdentityImport_LeavesOnlyOneNodeWithTheKey(t *testing.T) {
	t.Parallel()
	old, _, _ := historytest.FormerNode(t, new(network.Testnet()), keyfile.LocalName)
	oldKeys := filepath.Join(old, keyfile.Dir)
	first, keys := importOf(t, old)
	require.Contains(t, first(exitError, "--yes", "--rename-keys=false"), "requires --older-copy")
	require.Contains(t, first(exitError), "not confirmed")
	require.Equal(t, []string{"local.key"}, filesIn(t, oldKeys))

	obstacle := filepath.Join(oldKeys, "local.key.moved")
	require.NoError(t, os.Mkdir(obstacle, 0o700))
	first(exitError, "--yes")
	require.NoFileExists(t, filepath.Join(keys, "local.key"), "the old node still has it")
	require.NoError(t, os.Remove(obstacle))

	first(exitOK, "--yes")
	require.Equal(t, []string{"local.key.moved"}, filesIn(t, oldKeys))
	require.Equal(t, []string{"local.key", "signing"}, filesIn(t, keys))
	second, _ := importOf(t, old)
	require.Contains(t, second(exitError, "--yes"), "they were already imported")
}

func TestIdentityImport_ResumesAfterTheRename(t *testing.T) {
	t.Parallel()
	old, key, _ := historytest.FormerNode(t, new(network.Testnet()), keyfile.LocalName)
	command, dir := importOf(t, old)
	keys, err := importer.OpenKeys(dir)
	require.NoError(t, err)
	interrupted := &importer.Identity{Dir: old, Name: keyfile.LocalName, Key: key}
	require.NoError(t, keys.Expect(interrupted))
	require.NoError(t, interrupted.RenameKey())

	command(exitOK, "--yes")
	require.Equal(t, []string{"local.key", "signing"}, filesIn(t, dir))
}

func TestIdentityImport_KeepsTheKeysOfACopyAfterAConfirmation(t *testing.T) {
	t.Parallel()
	check := func(t *testing.T, old string, flags ...string) {
		command, keys := importOf(t, old)
		require.Contains(t, command(exitError, flags...), "stay usable")
		require.Contains(t, command(exitOK, append(flags, "--yes")...), "never start a node with the keys")
		require.FileExists(t, filepath.Join(keys, "local.key"))
		require.Equal(t, []string{"local.key"}, filesIn(t, filepath.Join(old, keyfile.Dir)))
	}
	t.Run("older copy", func(t *testing.T) {
		old, _, _ := historytest.FormerNode(t, new(network.Testnet()), keyfile.LocalName)
		check(t, old, "--older-copy")
	})
	t.Run("read-only", func(t *testing.T) {
		old, _, _ := historytest.FormerNode(t, new(network.Testnet()), keyfile.LocalName)
		disk := smalldisk.New(t, 16)
		require.NoError(t, os.CopyFS(disk.Dir, os.DirFS(old)))
		old = disk.Dir
		require.NoError(t, os.Chmod(filepath.Join(old, keyfile.Dir, keyfile.LocalName), 0o600))
		disk.ReadOnly(true)
		check(t, old)
		command, _ := importOf(t, old)
		require.Contains(t, command(exitError, "--yes", "--rename-keys"), "cannot be renamed")
	})
}
