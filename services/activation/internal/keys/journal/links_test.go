package journal

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func adopt(t *testing.T, j *Journal) {
	require.NoError(t, j.Update(t.Context(), func(tx *Tx) error { tx.Adopt(); return nil }))
}

func linkedCopy(t *testing.T, original *Journal, link func(from, to string) error) *Journal {
	copied := New(t.TempDir())
	require.NoError(t, os.Mkdir(copied.dir, 0o700))
	require.NoError(t, link(original.path(), copied.path()))
	return copied
}

func TestJournal_ALinkedCopyIsNotInPlace(t *testing.T) {
	for name, link := range map[string]func(from, to string) error{"hard": os.Link, "symbolic": os.Symlink} {
		t.Run(name, func(t *testing.T) {
			dir, original := generated(t)
			put(t, original, 1)
			copied := linkedCopy(t, original, link)
			expect(t, copied, 1, false)

			// Nothing that a copy writes reaches the original.
			put(t, copied, 2)
			adopt(t, linkedCopy(t, original, link))
			expect(t, New(dir), 1, true)
		})
	}
}

func TestJournal_AnOldLinkIsNotInPlaceWhenItReturns(t *testing.T) {
	dir, j := generated(t)
	put(t, j, 1)
	backup := linkedCopy(t, j, os.Link)
	adopt(t, j)
	put(t, j, 2)
	expect(t, New(dir), 2, true)
	require.NoError(t, os.Rename(backup.path(), j.path()))
	expect(t, New(dir), 1, false)
}

func TestJournal_StaysInPlaceInARenamedDirectory(t *testing.T) {
	dir, j := generated(t)
	put(t, j, 1)
	renamed := filepath.Join(t.TempDir(), "renamed")
	require.NoError(t, os.Rename(dir, renamed))
	expect(t, New(renamed), 1, true)
}
