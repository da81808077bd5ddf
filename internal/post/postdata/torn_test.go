package postdata

import (
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func fillAll(t *testing.T, opts Options) error {
	s, err := Open(opts)
	require.NoError(t, err)
	return s.Run(t.Context())
}

// tear shortens a file, and spoils some of its blocks from a byte on with zeros or garbage.
func tear(t *testing.T, random *rand.Rand, path string, from, size int) {
	content, err := os.ReadFile(path)
	require.NoError(t, err)
	for block := range slices.Chunk(content[from:size], 512) {
		switch random.IntN(3) {
		case 0:
			clear(block)
		case 1:
			_, _ = rand.NewChaCha8([32]byte{}).Read(block)
		}
	}
	require.NoError(t, os.WriteFile(path, content[:size], fileMode))
}

func TestPowerCut_RunsGrowthsAndMergesResume(t *testing.T) {
	source, opts := initialized(t)
	whole := labelsIn(t, source)
	for seed := range uint64(24) {
		random, dir := rand.New(rand.NewPCG(seed, 0)), t.TempDir()
		opts.Dir = At(dir)
		resume := func() error { return fillAll(t, opts) }
		switch small := opts; seed % 3 {
		case 1:
			small.NumUnits = 1
			require.NoError(t, fillAll(t, small))
			resume = func() error { return Grow(t.Context(), opts) }
		case 2:
			resume = func() error {
				_, err := Merge(t.Context(), opts.Dir, At(source), CheckConfig{Scrypt: opts.Params.Scrypt})
				return err
			}
		}
		require.NoError(t, resume())
		require.NoError(t, os.Remove(filepath.Join(dir, FileName(3))))
		tear(t, random, filepath.Join(dir, FileName(2)), 0, random.IntN(4096))
		if seed%3 != 2 {
			tear(t, random, filepath.Join(dir, FileName(1)), 512, int(opts.MaxFileSize))
		}
		m, err := LoadMetadata(opts.Dir)
		require.NoError(t, err)
		require.NoError(t, Belongs(opts.Dir, m, opts.Params.Scrypt), seed)
		require.NoError(t, resume(), seed)
		require.NoError(t, os.RemoveAll(filepath.Join(dir, resizeFile)))
		require.True(t, maps.Equal(whole, labelsIn(t, dir)), seed)
	}
}

func TestPowerCut_LosesMoreThanWasUnsynced(t *testing.T) {
	dir, opts := initialized(t)
	opts.MaxFileSize, opts.Params.LabelsPerUnit = 1<<30, 1<<20
	s, err := newSession(opts)
	require.NoError(t, err)
	s.folder, err = opts.Dir.open()
	require.NoError(t, err)
	defer s.folder.close()
	f, err := os.OpenFile(filepath.Join(dir, FileName(0)), os.O_RDWR|os.O_APPEND, 0)
	require.NoError(t, err)
	defer f.Close()
	_, err = io.CopyN(f, rand.NewChaCha8([32]byte{}), 3*maxUnsynced)
	require.NoError(t, err)
	good, err := s.resume(t.Context(), f, 0, true)
	require.NoError(t, err)
	require.EqualValues(t, SectorLabels, good)
}

func TestPowerCut_IsNotAssumedForOtherLabels(t *testing.T) {
	dir, opts := initialized(t)
	require.NoError(t, os.Truncate(filepath.Join(dir, FileName(3)), 1024))
	before := labelsIn(t, dir)
	m, err := LoadMetadata(opts.Dir)
	require.NoError(t, err)
	m.CommitmentATX[0]++
	opts.CommitmentATX = m.CommitmentATX
	require.NoError(t, restore(opts.Dir, m))
	require.ErrorAs(t, Belongs(opts.Dir, m, opts.Params.Scrypt), new(*AlteredError))
	require.ErrorAs(t, fillAll(t, opts), new(*AlteredError))
	require.Equal(t, before, labelsIn(t, dir))
}

func TestMerge_KeepsTheGoodPartOfAFile(t *testing.T) {
	source, _ := initialized(t)
	dir, opts := initialized(t)
	whole := labelsIn(t, dir)
	damage(t, filepath.Join(source, FileName(1)), 5, 1)
	require.NoError(t, os.Truncate(filepath.Join(dir, FileName(1)), 1000))
	_, err := Merge(t.Context(), opts.Dir, At(source), CheckConfig{Scrypt: opts.Params.Scrypt})
	require.NoError(t, err)
	require.True(t, maps.Equal(whole, labelsIn(t, dir)))
}
