package cli

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/app/node/datadir"
)

func TestCommands_FindTheSameNode(t *testing.T) {
	home, command := t.TempDir(), commandsOf(t)
	t.Setenv("HOME", home)
	create := func(name, content string) string {
		path := filepath.Join(home, name, datadir.NetworkFile)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
		return path
	}
	expect := func(text string, flags ...string) {
		t.Helper()
		for _, args := range [][]string{{"node", "status"}, {"wallet", "balance"}, {"identity", "initialize", "a"}} {
			require.Contains(t, command(exitError, append(args, flags...)...), text)
		}
	}
	require.Contains(t, command(exitError, "run"), home+"/spacemesh has no network yet")
	require.NoDirExists(t, home+"/spacemesh")
	expect("running in " + home + "/spacemesh;")
	create("smeshery/standalone", "{}")
	expect("running in " + home + "/smeshery/standalone;")
	expect("--data-dir is empty", "-d", "")
	create("spacemesh", "{}")
	expect("there are nodes in")
	expect("running in /a;", "-d", "/a")
	expect("running in /b;", "-c", create("file", `{"main":{"data-folder":"/b"}}`))
	t.Setenv("SMESHERY_MAIN_DATA_FOLDER", "/c")
	expect("running in /c;")
}
