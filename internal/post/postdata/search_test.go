package postdata

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestSearch_FindsAnyLayoutWithinBounds(t *testing.T) {
	root, outside, id := t.TempDir(), t.TempDir(), wire.NodeID{7}
	deepest := strings.Repeat("d/", searchDepth)
	for _, file := range []string{
		post.MetadataFile, "node 1/.spacemesh/post/" + post.MetadataFile, "labels/" + FileName(3),
		deepest + post.MetadataFile, deepest + "e/" + post.MetadataFile, "films/postdata_notes.txt",
		".Trash-1000/old/" + post.MetadataFile, "other disk/" + post.MetadataFile, id.String(),
	} {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(root, file)), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(root, file), nil, 0o600))
	}
	require.NoError(t, os.WriteFile(filepath.Join(outside, post.MetadataFile), nil, 0o600))
	require.NoError(t, os.Symlink(outside, filepath.Join(root, "link")))
	require.NoError(t, os.Symlink(root, filepath.Join(root, "labels", "loop")))

	search := Search{Root: root, Skip: []string{filepath.Join(root, "other disk")}, Timeout: time.Minute}
	found, err := search.Run(t.Context())
	require.NoError(t, err)
	var below []string
	for _, dir := range found.Dirs {
		below = append(below, dir.below)
	}
	require.Equal(t, []string{"", "labels", "node 1/.spacemesh/post", filepath.Clean(deepest)}, below)
	require.Equal(t, []wire.NodeID{id}, found.Named)
	require.ErrorContains(t, found.Missed, "levels deep")
	_, err = Roots{root}.Dir(filepath.Join(root, deepest, "e"))
	require.ErrorIs(t, err, ErrRefused, "data is not placed where it would not be found")
}

func TestWork_IsSavedBesideForeignData(t *testing.T) {
	needs.Root(t)
	path, _ := initialized(t)
	require.NoError(t, os.Chown(filepath.Join(path, FileName(0)), 4321, -1))
	spare := filepath.Join(t.TempDir(), "spare")
	f, err := At(path).SavingIn(spare).open()
	require.NoError(t, err)
	defer f.close()
	require.NoError(t, f.saveWork([]byte("work")))
	require.NoFileExists(t, filepath.Join(path, provingFile))
	saved, err := f.readWork()
	require.NoError(t, err)
	require.Equal(t, "work", string(saved))
	require.NoError(t, f.removeWork())
	require.NoFileExists(t, filepath.Join(spare, provingFile))
	require.ErrorIs(t, Reset(At(path), anyBytes), ErrForeign)
	require.FileExists(t, filepath.Join(path, FileName(1)))
}

func TestSearch_FindsKeys(t *testing.T) {
	for _, name := range []string{"post/identity.key", "post/key.bin", "node/identities/local.key"} {
		search := Search{Root: t.TempDir(), Timeout: time.Minute}
		path := filepath.Join(search.Root, name)
		require.NoError(t, errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, nil, 0o600)))
		found, err := search.Run(t.Context())
		require.NoError(t, err)
		require.Equal(t, path, found.KeyFile)
	}
}
