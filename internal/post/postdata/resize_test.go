package postdata

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// labelsIn returns the content of all files but the metadata.
func labelsIn(t *testing.T, dir string) map[string]string {
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)
	files := make(map[string]string)
	for _, e := range entries {
		raw, err := os.ReadFile(filepath.Join(dir, e.Name()))
		require.NoError(t, err)
		files[e.Name()] = string(raw)
	}
	delete(files, post.MetadataFile)
	return files
}

func initializedWith(t *testing.T, id byte, units uint32) Options {
	opts := smallOptions(t.TempDir())
	opts.NodeID, opts.NumUnits = wire.NodeID{id}, units
	s, err := Open(opts)
	require.NoError(t, err)
	require.NoError(t, s.Run(t.Context()))
	return opts
}

// usable requires that data is complete, has a valid nonce, and proves a size.
func usable(t *testing.T, opts Options, units uint32) *post.Metadata {
	t.Helper()
	m, err := LoadMetadata(opts.Dir)
	require.NoError(t, err)
	require.NoError(t, Inspect(opts.Dir, m))
	require.NoError(t, CheckNonce(m, opts.Params.Scrypt))
	stored, err := Measure(opts.Dir, m)
	require.NoError(t, err)
	require.True(t, stored.Complete)
	_, proved, err := Prove(t.Context(), opts.Dir, wire.Hash32{1}, ProveConfig{
		Params: opts.Params, Nonces: 32, Threads: 1, Solver: trivialSolver{},
	})
	require.NoError(t, err)
	require.Equal(t, units, proved.NumUnits)
	return m
}

func TestGrow_DataIsUsableAllTheTime(t *testing.T) {
	replaced := 0
	for id := range byte(8) {
		opts := initializedWith(t, id, 1) // its only file is extended
		before := *usable(t, opts, 1)
		opts.NumUnits, before.NumUnits = 10, 10
		if CheckNonce(&before, opts.Params.Scrypt) != nil {
			replaced++
		}
		ctx, cancel := context.WithCancel(t.Context())
		opts.Progress = func(position uint64) {
			if position > 1000 && ctx.Err() == nil {
				usable(t, opts, 1)
				require.ErrorIs(t, SetUnits(opts.Dir, 10, anyBytes), ErrLocked)
				cancel()
			}
		}
		require.ErrorIs(t, Grow(ctx, opts), ErrCanceled)
		require.Error(t, SetUnits(opts.Dir, 10, anyBytes), "labels are missing")
		require.EqualValues(t, 10, Growing(opts.Dir, usable(t, opts, 1)))
		require.NoError(t, Grow(t.Context(), opts))
		usable(t, opts, 1)
		require.NoError(t, SetUnits(opts.Dir, 10, anyBytes))
		require.Equal(t, labelsIn(t, initializedWith(t, id, 10).Dir.String()), labelsIn(t, opts.Dir.String()))
		usable(t, opts, 10)
	}
	require.Positive(t, replaced, "some nonces must be too weak for the new size")
}

func TestSetUnits_DeletesWhatIsBeyond(t *testing.T) {
	opts := initializedWith(t, 1, 4)
	for _, step := range []struct{ grow, units uint32 }{{9, 4}, {9, 0}, {6, 6}, {8, 3}, {3, 2}} {
		opts.NumUnits, opts.Deletable = step.grow, anyBytes
		require.NoError(t, Grow(t.Context(), opts))
		if step.units > 0 {
			require.NoError(t, SetUnits(opts.Dir, step.units, anyBytes))
			fresh := initializedWith(t, 1, step.units)
			require.Equal(t, labelsIn(t, fresh.Dir.String()), labelsIn(t, opts.Dir.String()))
		}
	}
	usable(t, opts, 2)
}

// A file that cannot be shortened leaves what a crash after the new metadata would.
func TestSetUnits_InterruptedLeavesUsableData(t *testing.T) {
	opts := initializedWith(t, 1, 4)
	link := filepath.Join(t.TempDir(), "link")
	require.NoError(t, os.Link(filepath.Join(opts.Dir.String(), FileName(1)), link))
	require.ErrorIs(t, SetUnits(opts.Dir, 2, anyBytes), ErrRefused)
	require.EqualValues(t, 4, Growing(opts.Dir, usable(t, opts, 2)))
	require.NoError(t, os.Remove(link))
	require.NoError(t, SetUnits(opts.Dir, 2, anyBytes))
	require.Zero(t, Growing(opts.Dir, usable(t, opts, 2)))
}

func TestSetUnits_RefusesSurplusOfOtherData(t *testing.T) {
	opts := initializedWith(t, 1, 2)
	require.NoError(t, os.WriteFile(filepath.Join(opts.Dir.String(), FileName(7)), make([]byte, 16), 0o600))
	before := labelsIn(t, opts.Dir.String())
	opts.NumUnits = 3
	require.Error(t, Grow(t.Context(), opts))
	require.Error(t, SetUnits(opts.Dir, 1, anyBytes))
	require.Equal(t, before, labelsIn(t, opts.Dir.String()))
}

func TestSetUnits_FailureDeletesNothing(t *testing.T) {
	opts := initializedWith(t, 1, 4)
	dir := opts.Dir.String()
	before := labelsIn(t, dir)
	require.ErrorAs(t, SetUnits(opts.Dir, 5, anyBytes), new(*MismatchError), "the data has not grown")
	require.NoError(t, os.Mkdir(filepath.Join(dir, resizeFile), 0o700))
	require.ErrorContains(t, SetUnits(opts.Dir, 2, anyBytes), resizeFile)
	require.NoError(t, os.Remove(filepath.Join(dir, resizeFile)))
	require.Equal(t, before, labelsIn(t, dir))
	usable(t, opts, 4)
}
