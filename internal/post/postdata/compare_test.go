package postdata

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/post"
)

func TestCompare_SaysWhichCopyHasEachWrongBit(t *testing.T) {
	ownDir, own := initialized(t)
	otherDir := t.TempDir()
	other := smallOptions(otherDir)
	other.MaxFileSize = smallBytes
	session, err := Open(other)
	require.NoError(t, err)
	require.NoError(t, session.Run(t.Context()))
	compare := func() Differences {
		found, err := Compare(t.Context(), own.Dir, Local{other.Dir}, 0, smallParams().Scrypt, func(context.Context) {})
		require.NoError(t, err)
		return found
	}
	require.Zero(t, compare())

	flipBit(t, otherDir, 0, 3*post.LabelSize)
	flipBit(t, ownDir, 0, 7*post.LabelSize)
	flipBit(t, ownDir, 2, 100)
	expected := Differences{Own: []uint64{7, (2*own.MaxFileSize + 100) / post.LabelSize}, Other: new(uint64(3))}
	require.Equal(t, expected, compare())

	endOfLastWrong := int64(expected.Own[1]+1) * post.LabelSize
	require.NoError(t, os.Truncate(filepath.Join(otherDir, FileName(0)), endOfLastWrong+5))
	require.Equal(t, expected, compare(), "an unfinished file is compared up to its end")
}
