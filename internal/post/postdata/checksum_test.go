package postdata

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/post"
)

func quietSum(suspects ...uint64) ChecksumConfig {
	return ChecksumConfig{
		Challenge: [32]byte{1}, Suspects: suspects, Scrypt: smallParams().Scrypt,
		Yield: func(context.Context) {}, Progress: func(uint64) {}, Listed: func([]Range) {},
	}
}

// hideAndSum leaves a directory hidden until the test ends.
func hideAndSum(t *testing.T, dir Dir, cfg ChecksumConfig) Checksums {
	hidden, err := Hide(dir)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, hidden.Close()) })
	sums, err := hidden.Sum(t.Context(), cfg)
	require.NoError(t, err)
	return sums
}

func flipBit(t *testing.T, dir string, k uint64, offset int) {
	path := filepath.Join(dir, FileName(k))
	raw, err := os.ReadFile(path)
	require.NoError(t, err)
	raw[offset] ^= 1
	require.NoError(t, os.WriteFile(path, raw, fileMode))
}

func TestHidden_ListsItsRangesBeforeItReads(t *testing.T) {
	_, opts := initialized(t)
	var listed []Range
	cfg := quietSum()
	cfg.Listed = func(ranges []Range) { listed = ranges }
	cfg.Progress = func(uint64) { require.NotEmpty(t, listed) }
	summed := hideAndSum(t, opts.Dir, cfg).Ranges
	for i := range summed {
		summed[i].Checksum = nil
	}
	require.Equal(t, summed, listed)
}

func TestSum_MatchesACopyWithOtherFileSizes(t *testing.T) {
	_, spare := initialized(t)
	used := smallOptions(t.TempDir())
	used.MaxFileSize = 3 * 2048
	session, err := Open(used)
	require.NoError(t, err)
	require.NoError(t, session.Run(t.Context()))

	cfg := quietSum()
	expected := hideAndSum(t, spare.Dir, cfg)
	require.Len(t, expected.Ranges, 4)
	sums, err := Sum(t.Context(), used.Dir, expected.Ranges, cfg)
	require.NoError(t, err)
	require.Equal(t, expected.Ranges, sums.Ranges)

	cfg.Challenge[0]++
	sums, err = Sum(t.Context(), used.Dir, expected.Ranges, cfg)
	require.NoError(t, err)
	require.NotEqual(t, expected.Ranges[0], sums.Ranges[0], "a stored checksum is of no use to a liar")
}

func TestSum_ShowsOneWrongBit(t *testing.T) {
	_, spare := initialized(t)
	dir, used := initialized(t)
	flipBit(t, dir, 2, 100)
	expected := hideAndSum(t, spare.Dir, quietSum())
	sums, err := Sum(t.Context(), used.Dir, expected.Ranges, quietSum())
	require.NoError(t, err)
	require.Equal(t, expected.Ranges[:2], sums.Ranges[:2])
	require.NotEqual(t, expected.Ranges[2], sums.Ranges[2])

	wrong := (expected.Ranges[2].Offset + 100) / post.LabelSize
	vouched := hideAndSum(t, used.Dir, quietSum(0, wrong))
	require.Equal(t, []Range{expected.Ranges[0], expected.Ranges[1], expected.Ranges[3]}, vouched.Ranges)
}

func TestSum_ReadsAllLabelsWhateverTheRanges(t *testing.T) {
	dir, used := initialized(t)
	cfg, ranges := quietSum(), []Range{{Offset: 4096, Length: 512}}
	var read uint64
	cfg.Progress = func(bytes uint64) { read += bytes }
	_, err := Sum(t.Context(), used.Dir, ranges, cfg)
	require.NoError(t, err)
	require.EqualValues(t, smallBytes, read)

	require.NoError(t, os.Truncate(filepath.Join(dir, FileName(3)), post.LabelSize))
	_, err = Sum(t.Context(), used.Dir, ranges, cfg)
	require.Error(t, err)
}

func TestSum_RefusesRangesBeyondTheData(t *testing.T) {
	_, used := initialized(t)
	for _, ranges := range [][]Range{
		{{Length: smallBytes + 1}},
		{{Offset: smallBytes + 1}},
		{{Offset: 16, Length: anyBytes}},
		{{Length: 32}, {Offset: 16, Length: 16}},
	} {
		_, err := Sum(t.Context(), used.Dir, ranges, quietSum())
		require.ErrorIs(t, err, ErrBeyondData, ranges)
	}
}

func TestSum_RevealsSecondPathsToTheSameFiles(t *testing.T) {
	spareDir, spare := initialized(t)
	hardDir, hardLinked := initialized(t)
	softDir, softLinked := initialized(t)
	for dir, link := range map[string]func(string, string) error{hardDir: os.Link, softDir: os.Symlink} {
		require.NoError(t, os.Remove(filepath.Join(dir, FileName(1))))
		require.NoError(t, link(filepath.Join(spareDir, FileName(1)), filepath.Join(dir, FileName(1))))
	}
	expected := hideAndSum(t, spare.Dir, quietSum())

	_, err := Sum(t.Context(), softLinked.Dir, expected.Ranges, quietSum())
	require.Error(t, err)
	sums, err := Sum(t.Context(), hardLinked.Dir, expected.Ranges, quietSum())
	require.NoError(t, err)
	perFile := len(sums.Files) / 4
	require.Contains(t, expected.Files, sums.Files[perFile])
	require.NotContains(t, expected.Files, sums.Files[0])
}
