package postdata

import (
	"math"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/post"
)

const anyBytes = math.MaxUint64

func TestDelete_NeedsTheBytesOnTheDisk(t *testing.T) {
	for name, c := range map[string]struct {
		units  uint32
		delete func(Options) error
	}{
		"a smaller growth":   {4, func(o Options) error { return Grow(t.Context(), o) }},
		"a withdrawn growth": {2, func(o Options) error { return SetUnits(o.Dir, o.NumUnits, o.Deletable) }},
		"a shrink":           {1, func(o Options) error { return SetUnits(o.Dir, o.NumUnits, o.Deletable) }},
		"a smaller run": {1, func(o Options) error {
			session, err := Open(o)
			if err != nil {
				return err
			}
			return session.Run(t.Context())
		}},
		"a reset": {0, func(o Options) error { return Reset(o.Dir, o.Deletable) }},
	} {
		opts := initializedWith(t, 1, 2)
		opts.NumUnits = 9
		require.NoError(t, Grow(t.Context(), opts))
		before, unit := labelsIn(t, opts.Dir.String()), opts.Params.LabelsPerUnit*post.LabelSize
		opts.NumUnits = c.units
		for _, opts.Deletable = range []uint64{0, uint64(9-c.units)*unit - 1} {
			require.ErrorIs(t, c.delete(opts), ErrUnconfirmed, name)
			require.Equal(t, before, labelsIn(t, opts.Dir.String()), name)
			require.EqualValues(t, 9, Growing(opts.Dir, usable(t, opts, 2)), name)
		}
		opts.Deletable++
		require.NoError(t, c.delete(opts), name)
		files, err := ListFiles(opts.Dir)
		require.NoError(t, err)
		require.Equal(t, uint64(c.units)*unit, files.Bytes, name)
	}
}

func TestRun_KeepsTheLabelsOfAGrowth(t *testing.T) {
	opts := initializedWith(t, 1, 2)
	larger := opts
	larger.NumUnits = 9
	require.NoError(t, Grow(t.Context(), larger))
	before := labelsIn(t, opts.Dir.String())
	require.NoError(t, os.Remove(filepath.Join(opts.Dir.String(), FileName(0))))
	session, err := Open(opts)
	require.NoError(t, err)
	require.NoError(t, session.Run(t.Context()))
	require.Equal(t, before, labelsIn(t, opts.Dir.String()))
}

func TestCopy_KeepsTheLabelsOfAGrowth(t *testing.T) {
	from, to := initializedWith(t, 1, 2), initializedWith(t, 1, 2)
	to.NumUnits = 9
	require.NoError(t, Grow(t.Context(), to))
	before := labelsIn(t, to.Dir.String())
	require.NoError(t, copyDir(t.Context(), from.Dir, to.Dir, quietCopy(t)))
	require.Equal(t, before, labelsIn(t, to.Dir.String()))
}
