package postdata

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/post"
)

// smallBytes is the size of the labels of smallOptions.
const smallBytes = 4 * 256 * post.LabelSize

func TestHide_LeavesNoPathUntilClose(t *testing.T) {
	dir, opts := initialized(t)
	before := labelsIn(t, dir)
	hidden, err := Hide(opts.Dir)
	require.NoError(t, err)
	for name := range before {
		require.NoFileExists(t, filepath.Join(dir, name))
	}
	require.ErrorIs(t, PutBack(opts.Dir), ErrLocked)
	_, err = Hide(opts.Dir)
	require.ErrorIs(t, err, ErrLocked)

	require.NoError(t, hidden.Close())
	require.Equal(t, before, labelsIn(t, dir))
	usable(t, opts, 4)
}

func TestHide_IsUndoneAfterAKill(t *testing.T) {
	dir, opts := initialized(t)
	before := labelsIn(t, dir)
	leaveHidden := func() {
		require.NoError(t, os.Rename(filepath.Join(dir, FileName(1)), filepath.Join(dir, hiddenName(1))))
	}
	leaveHidden()
	require.NoError(t, PutBack(opts.Dir))
	require.Equal(t, before, labelsIn(t, dir))

	leaveHidden()
	hidden, err := Hide(opts.Dir)
	require.NoError(t, err)
	require.NoError(t, hidden.Close())
	require.Equal(t, before, labelsIn(t, dir))
	require.NoError(t, PutBack(At(filepath.Join(dir, "missing"))))
}

// A disk that turns read-only during a verification keeps some files under their hidden names.
func TestSumReadable_AlsoReadsHiddenFiles(t *testing.T) {
	dir, opts := initialized(t)
	expected, err := SumReadable(t.Context(), opts.Dir, quietSum())
	require.NoError(t, err)
	listed, err := ListFiles(opts.Dir)
	require.NoError(t, err)
	require.NoError(t, os.Rename(filepath.Join(dir, FileName(1)), filepath.Join(dir, hiddenName(1))))
	withHidden, err := ListFiles(opts.Dir)
	require.NoError(t, err)
	require.Equal(t, listed, withHidden, "a copy without labels would be spare")
	sums, err := SumReadable(t.Context(), opts.Dir, quietSum())
	require.NoError(t, err)
	require.NotEmpty(t, sums.Ranges)
	require.Equal(t, expected.Ranges, sums.Ranges)
}

func TestHide_ReplacesNoFile(t *testing.T) {
	dir, opts := initialized(t)
	require.NoError(t, os.WriteFile(filepath.Join(dir, hiddenName(2)), []byte("other labels"), fileMode))
	before := labelsIn(t, dir)
	_, err := Hide(opts.Dir)
	require.ErrorIs(t, err, ErrRefused)
	require.ErrorIs(t, PutBack(opts.Dir), ErrRefused)
	require.Equal(t, before, labelsIn(t, dir))
}

func TestHidden_DeletesOnlyConfirmedBytes(t *testing.T) {
	dir, opts := initialized(t)
	before := labelsIn(t, dir)
	hidden, err := Hide(opts.Dir)
	require.NoError(t, err)
	require.ErrorIs(t, hidden.Delete(smallBytes-1), ErrUnconfirmed)
	require.NoError(t, hidden.Close())
	require.Equal(t, before, labelsIn(t, dir))

	hidden, err = Hide(opts.Dir)
	require.NoError(t, err)
	require.NoError(t, hidden.Delete(smallBytes))
	require.NoError(t, hidden.Close())
	require.Empty(t, labelsIn(t, dir))
	require.NoFileExists(t, filepath.Join(dir, post.MetadataFile))
}

func TestHidden_KeepsAFileThatHasAppeared(t *testing.T) {
	dir, opts := initialized(t)
	hidden, err := Hide(opts.Dir)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(dir, FileName(0)), make([]byte, post.LabelSize), fileMode))
	require.NoError(t, hidden.Delete(anyBytes))
	require.NoError(t, hidden.Close())
	require.Equal(t, []string{FileName(0)}, slices.Collect(maps.Keys(labelsIn(t, dir))))
	require.FileExists(t, filepath.Join(dir, post.MetadataFile))
}

// The metadata is the only record of whose labels the hidden files are.
func TestReset_SeesFilesThatAKillHasLeftHidden(t *testing.T) {
	dir, opts := initialized(t)
	for name := range labelsIn(t, dir) {
		require.NoError(t, os.Rename(filepath.Join(dir, name), filepath.Join(dir, name+hiddenSuffix)))
	}
	require.ErrorIs(t, Reset(opts.Dir, 0), ErrUnconfirmed)
	usable(t, opts, 4)
}
