package keyfile

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/signing"
)

func TestLoad_GivesUnusableFileNamesAnAlias(t *testing.T) {
	dir := t.TempDir()
	files := []string{".key", "büro.key", "b\xe4ro.key", "b\xfcro.key"}
	for i, file := range files {
		require.NoError(t, os.WriteFile(filepath.Join(dir, file), Format(signing.NewKey([32]byte{byte(i)})), fileMode))
	}
	found, err := Load(dir)
	require.NoError(t, err)
	require.Len(t, found, len(files))
	require.Equal(t, "büro.key", found[1].Name)
	require.Regexp(t, `^b_ro~[0-9a-f]{8}\.key$`, found[3].Name)
	scanned, faults := (&Scanner{Dir: dir}).Scan(time.Now())
	require.Empty(t, faults)

	restored := t.TempDir()
	for i, identity := range found {
		require.True(t, IsName(identity.Name) && utf8.ValidString(identity.Name), identity.Name)
		require.Equal(t, identity.Name, scanned[identity.Key.NodeID()])
		require.Equal(t, files[i], FileOf(dir, identity.Name))
		require.ErrorIs(t, Store(dir, identity), fs.ErrExist, "a second file with that key would stop the next start")
		require.NoError(t, Store(restored, identity))
		for _, in := range []string{dir, restored} {
			again, err := Read(in, identity.Name)
			require.NoError(t, err)
			require.Equal(t, identity, again)
		}
	}
}
