package config

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func emptyHome(t *testing.T) string {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("XDG_DATA_HOME", "")
	return home
}

// requireStandaloneIn checks each way in which a command learns the default directory of a standalone network.
func requireStandaloneIn(t *testing.T, dir string) {
	t.Helper()
	require.Equal(t, dir, DataDir("standalone"))
	require.Contains(t, DefaultDirs(), dir)
	for _, in := range []Input{
		{Preset: "standalone"},
		{Preset: "fastnet", Standalone: true},
		{Preset: "standalone", File: []byte(`{"main": {"standalone": false}}`)},
	} {
		in.Optional = true
		c, _, err := Resolve(in)
		require.NoError(t, err)
		require.Equal(t, dir, c.Main.DataFolder)
	}
}

func TestDataDir_FollowsXDG(t *testing.T) {
	home := emptyHome(t)
	requireStandaloneIn(t, home+"/.local/share/smeshery/standalone")
	t.Setenv("XDG_DATA_HOME", "relative")
	requireStandaloneIn(t, home+"/.local/share/smeshery/standalone")
	t.Setenv("XDG_DATA_HOME", "/data")
	requireStandaloneIn(t, "/data/smeshery/standalone")
}

func TestDataDir_StaysWhenXDGIsSetLater(t *testing.T) {
	home := emptyHome(t)
	require.NoError(t, os.MkdirAll(home+"/.local/share/smeshery/standalone", 0o700))
	t.Setenv("XDG_DATA_HOME", filepath.Join(home, "data"))
	requireStandaloneIn(t, home+"/.local/share/smeshery/standalone")
	require.Equal(t, home+"/data/smeshery/testnet", DataDir("testnet"))
}

func TestDataDir_StaysOnADiskThatIsNotMounted(t *testing.T) {
	home := emptyHome(t)
	t.Setenv("XDG_DATA_HOME", filepath.Join(home, "data"))
	require.NoError(t, os.MkdirAll(home+"/.local/share", 0o700))
	require.NoError(t, os.Symlink(home+"/absent/disk", home+"/.local/share/smeshery"))
	requireStandaloneIn(t, home+"/.local/share/smeshery/standalone")
}
