package vectors

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// Files that another directory does not have are read from testdata.
func TestRead_OtherDirectory(t *testing.T) {
	own, err := Read("p2p/identify")
	require.NoError(t, err)
	dir := t.TempDir()
	t.Setenv(DirEnv, dir)
	got, err := Read("p2p/identify")
	require.NoError(t, err)
	require.Equal(t, own, got)

	require.NoError(t, os.Mkdir(filepath.Join(dir, "p2p"), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "p2p", "identify.json"), []byte("other"), 0o600))
	got, err = Read("p2p/identify")
	require.NoError(t, err)
	require.Equal(t, "other", string(got))

	t.Setenv(DirEnv, filepath.Join(dir, "misspelt"))
	_, err = Read("p2p/identify")
	require.ErrorIs(t, err, os.ErrNotExist)
}

// Relative paths start at the root of the repository, not at the package.
func TestDir_Relative(t *testing.T) {
	own := Dir()
	t.Setenv(DirEnv, filepath.Join("testdata", "vectors"))
	require.Equal(t, own, Dir())
}
