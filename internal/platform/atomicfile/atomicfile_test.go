package atomicfile_test

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
)

func TestCreate_NeverReplaces(t *testing.T) {
	path := filepath.Join(t.TempDir(), "a.key")
	require.NoError(t, atomicfile.Create(path, []byte("first"), 0o600))
	require.ErrorIs(t, atomicfile.Create(path, []byte("second"), 0o600), fs.ErrExist)
	require.NoError(t, atomicfile.Replace(path, []byte("third"), 0o640))
	raw, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, "third", string(raw))
	info, err := os.Stat(path)
	require.NoError(t, err)
	require.Equal(t, fs.FileMode(0o640), info.Mode())
	require.Equal(t, []string{"a.key"}, names(t, filepath.Dir(path)))
}

func TestWrite_OnAFullDisk(t *testing.T) {
	needs.Root(t)
	disk := smalldisk.New(t, 1)
	old := filepath.Join(disk.Dir, "old")
	require.NoError(t, atomicfile.Create(old, []byte("kept"), 0o600))
	disk.Fill()
	content := bytes.Repeat([]byte("x"), 5000)
	require.ErrorIs(t, atomicfile.Replace(old, content, 0o600), unix.ENOSPC)
	require.ErrorIs(t, atomicfile.Create(filepath.Join(disk.Dir, "new"), content, 0o600), unix.ENOSPC)
	raw, err := os.ReadFile(old)
	require.NoError(t, err)
	require.Equal(t, "kept", string(raw))
	disk.Free()
	require.Equal(t, []string{"old"}, names(t, disk.Dir))
	require.NoError(t, atomicfile.Replace(old, content, 0o600))
}

func names(t *testing.T, dir string) (names []string) {
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}

func TestCreate_WithoutHardLinks(t *testing.T) {
	needs.Root(t)
	dir := smalldisk.ExFAT(t, 0)
	for round := range 20 {
		path, results := filepath.Join(dir, fmt.Sprint(round)), make([]error, 8)
		var callers sync.WaitGroup
		for i := range results {
			callers.Go(func() { results[i] = atomicfile.Create(path, []byte{byte(i)}, 0o644) })
		}
		callers.Wait()
		winner, err := os.ReadFile(path)
		require.NoError(t, err)
		require.NoError(t, results[winner[0]])
		for _, err := range slices.Delete(results, int(winner[0]), int(winner[0])+1) {
			require.ErrorIs(t, err, fs.ErrExist)
		}
	}
}
