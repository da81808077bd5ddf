package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/workertest"
)

// emptyMachine leaves no node in the usual places, and returns the home directory.
func emptyMachine(t *testing.T) string {
	home, before := t.TempDir(), nodeconfig.PackageDir
	t.Setenv("HOME", home)
	t.Setenv("XDG_DATA_HOME", "")
	nodeconfig.PackageDir = filepath.Join(home, "package")
	t.Cleanup(func() { nodeconfig.PackageDir = before })
	return home
}

// member binds a directory to a private network, and returns the file of that network.
func member(t *testing.T, dir, preset, name string) string {
	file := filepath.Join(t.TempDir(), "config.json")
	require.NoError(t, os.WriteFile(file, fmt.Appendf(nil,
		`{"preset":%q,"genesis":{"genesis-extra-data":%q,"genesis-time":"2026-01-01T00:00:00Z"}}`,
		preset, name), 0o600))
	cfg, err := nodeconfig.Find([]string{"-c", file, "-d", dir})
	require.NoError(t, err)
	require.NoError(t, os.MkdirAll(dir, 0o700))
	require.NoError(t, datadir.Pin(cfg))
	return file
}

func TestCommands_RefuseTheNodeOfAnotherNetwork(t *testing.T) {
	needs.Time(t)
	dir := emptyMachine(t) + "/spacemesh"
	own, other := member(t, dir, "mainnet", "a"), member(t, t.TempDir(), "mainnet", "b")
	for _, command := range []func(int, ...string) string{commandsOf(t), commandsOf(t, "-d", dir)} {
		for _, args := range [][]string{{"wallet", "send", "a", "1SMH"}, {"status"}, {"node", "migrate"}} {
			require.Contains(t, command(exitError, append(args, "-c", other)...),
				`"b", but the data directory's network`)
		}
		require.Contains(t, command(exitError, "status", "-c", own), "no node is running in "+dir)
	}
}

func TestSettings_AreThoseOfTheOnlyNode(t *testing.T) {
	member(t, emptyMachine(t)+"/.local/share/smeshery/standalone", "standalone", "mine")
	command := commandsOf(t)
	require.Equal(t, command(exitOK, "post", "flags", "-p", "standalone"), command(exitOK, "post", "flags"))
	require.Contains(t, command(exitOK, "config", "print"), `"mine"`)
}

// joinedWorker returns the data directory of a storage worker that has joined a node, which no longer runs.
func joinedWorker(t *testing.T) string {
	_, dir := workertest.Pair(t)
	require.NoError(t, os.Rename(member(t, t.TempDir(), "mainnet", "a"), filepath.Join(dir, "network.json")))
	return dir
}

func TestStorageWorker_LeavesTheDirectoryOfGoSpacemesh(t *testing.T) {
	old := emptyMachine(t) + "/spacemesh"
	require.NoError(t, os.Mkdir(old, 0o700))
	require.NoError(t, os.WriteFile(old+"/local.sql", nil, 0o600))
	text := commandsOf(t)(exitError, "run", "storage-worker", "127.0.0.1:1", "--disk", t.TempDir())
	require.Contains(t, text, "smeshery/storage-worker has no certificate")
	require.Equal(t, []string{"local.sql"}, filesIn(t, old))
}

func TestCommands_FindTheSameNode(t *testing.T) {
	needs.Time(t)
	home, command := emptyMachine(t), commandsOf(t)
	create := func(name, content string) string {
		path := filepath.Join(home, name, datadir.NetworkFile)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
		return path
	}
	expect := func(text string, flags ...string) {
		t.Helper()
		for _, args := range [][]string{{"status"}, {"wallet", "balance"}, {"identity", "initialize", "a"}} {
			require.Contains(t, command(exitError, append(args, flags...)...), text)
		}
	}
	require.Contains(t, command(exitError, "run"), home+"/spacemesh has no network yet")
	require.NoDirExists(t, home+"/spacemesh")
	expect("running in " + home + "/spacemesh;")
	create(".local/share/smeshery/standalone", "{}")
	expect("running in " + home + "/.local/share/smeshery/standalone;")
	expect("--data-dir is empty", "-d", "")
	create("spacemesh", "{}")
	expect("there are nodes in")
	expect("running in /a;", "-d", "/a")
	expect("running in /b;", "-c", create("file", `{"main":{"data-folder":"/b"}}`))
	t.Setenv("SMESHERY_MAIN_DATA_FOLDER", "/c")
	expect("running in /c;")
}
