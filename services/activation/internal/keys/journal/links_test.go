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

func TestJournal_AnOldLinkIsNotInPlaceAfterACrash(t *testing.T) {
	dir, j := generated(t)
	put(t, j, 1)
	backup := linkedCopy(t, j, os.Link)
	content, err := os.ReadFile(backup.path())
	require.NoError(t, err)
	anchors, err := filepath.Glob(filepath.Join(j.dir, anchorPrefix+"*"))
	require.NoError(t, err)
	require.Len(t, anchors, 1)

	// The process ends right after it has replaced the file, so the old file and its anchor stay as they were.
	aside := filepath.Join(backup.dir, "aside")
	require.NoError(t, j.Update(t.Context(), func(tx *Tx) error {
		tx.Adopt()
		return os.Rename(anchors[0], aside)
	}))
	require.NoError(t, os.Rename(aside, anchors[0]))
	require.NoError(t, os.WriteFile(backup.path(), content, 0o600))
	require.NoError(t, os.Mkdir(aside, 0o700)) // the backup's copy of the anchor

	put(t, New(dir), 2)
	expect(t, New(dir), 2, true)
	require.NoError(t, os.Rename(backup.path(), j.path()))
	expect(t, New(dir), 1, false)
	require.NoError(t, os.Rename(aside, anchors[0]))
	expect(t, New(dir), 1, false)
}

func TestJournal_AFileThatWasMovedAwayIsNotInPlaceWhenItReturns(t *testing.T) {
	dir, j := generated(t)
	put(t, j, 1)
	backup := linkedCopy(t, j, os.Rename)
	adopt(t, j)
	put(t, j, 2)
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
