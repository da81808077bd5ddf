package postdata

import (
	"errors"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/post"
)

// damage overwrites labels of a file.
func damage(t *testing.T, path string, first, labels int) {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	require.NoError(t, err)
	_, err = f.WriteAt(make([]byte, 16*labels), int64(16*first))
	require.NoError(t, errors.Join(err, f.Close()))
}

// One label in a sector would be found only by chance.
func TestRepair_RewritesLabelsThatAreKnownToBeWrong(t *testing.T) {
	dir, opts := initialized(t)
	damage(t, filepath.Join(dir, FileName(1)), 77, 1)
	wrong := opts.MaxFileSize/16 + 77
	require.NoError(t, Repair(t.Context(), opts.Dir, RepairConfig{
		Scrypt: opts.Params.Scrypt, Block: SectorLabels, Files: [2]uint64{1, 1}, Wrong: []uint64{3, wrong},
	}))
	require.NoError(t, Check(t.Context(), opts.Dir, CheckConfig{Scrypt: opts.Params.Scrypt, Percent: 100}))
}

func TestRepair_RewritesWrongLabels(t *testing.T) {
	dir, opts := initialized(t)
	path := func(k uint64) string { return filepath.Join(dir, FileName(k)) }
	original := make(map[uint64][]byte)
	for k := range uint64(2) {
		raw, err := os.ReadFile(path(k))
		require.NoError(t, err)
		original[k] = raw
	}
	labels := len(original[0]) / 16
	const block = 8
	for _, c := range []struct {
		name          string
		block         uint64
		first, labels int
	}{
		{"whole blocks", block, block, 3 * block},
		{"the first and the last one", block, 0, labels},
		{"one and a half at each side", block, block + 4, 3*block - 8},
		{"one label", 1, 5, 1},
	} {
		damage(t, path(1), c.first, c.labels)
		var repaired atomic.Uint64
		require.NoError(t, Repair(t.Context(), opts.Dir, RepairConfig{
			Scrypt: opts.Params.Scrypt, Block: c.block, Files: [2]uint64{0, 99}, Threads: 2,
			Repaired: func(file string, _, n uint64) {
				require.Equal(t, FileName(1), file)
				repaired.Add(n)
			},
		}), c.name)
		require.EqualValues(t, c.labels, repaired.Load(), c.name)
		for k, want := range original {
			got, err := os.ReadFile(path(k))
			require.NoError(t, err)
			require.Equal(t, want, got, c.name)
		}
	}
	require.NoError(t, os.Truncate(path(0), 16))
	err := Repair(t.Context(), opts.Dir, RepairConfig{Scrypt: opts.Params.Scrypt, Block: block})
	require.ErrorAs(t, err, new(*AlteredError))
}

// lastWrong spoils the last label of each call.
type lastWrong struct{ post.Engine }

func (e lastWrong) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	defer func() { out[len(out)-1]++ }()
	return e.Engine.Labels(job, out)
}

func TestRepair_KeepsLabelsThatItsEngineGetsWrong(t *testing.T) {
	dir, opts := initialized(t)
	whole, used := labelsIn(t, dir), false
	damage(t, filepath.Join(dir, FileName(0)), 0, 8)
	require.NoError(t, Repair(t.Context(), opts.Dir, RepairConfig{
		Scrypt: opts.Params.Scrypt, Block: 2 * SectorLabels, Wrong: []uint64{0},
		Engine: func(uint64) (post.Engine, uint64, func(), error) {
			return lastWrong{opts.Engine}, SectorLabels, func() { used = true }, nil
		},
	}))
	require.True(t, used)
	require.Equal(t, whole, labelsIn(t, dir))
}
