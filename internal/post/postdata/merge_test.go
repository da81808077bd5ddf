package postdata

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Two machines make one half of the data each, and a third has all of it after a merge.
func TestMerge_PartsOfSeveralMachines(t *testing.T) {
	whole, opts := initialized(t)
	part := func(from, to uint64) string {
		half := opts
		half.Dir, half.FromFile, half.ToFile = At(t.TempDir()), from, &to
		s, err := Open(half)
		require.NoError(t, err)
		require.NoError(t, s.Run(t.Context()))
		return half.Dir.String()
	}
	first, second, merged := part(0, 0), part(1, 3), t.TempDir()
	check := CheckConfig{Scrypt: opts.Params.Scrypt, Percent: 50}
	for dir, files := range map[string]int{first: 1, second: 3} {
		if dir == second { // an earlier merge was interrupted in a label
			raw, err := os.ReadFile(filepath.Join(second, FileName(2)))
			require.NoError(t, err)
			require.NoError(t, os.WriteFile(filepath.Join(merged, FileName(2)), raw[:105], 0o600))
		}
		added, err := Merge(t.Context(), At(merged), At(dir), check)
		require.NoError(t, err)
		require.Equal(t, files, added)
		added, err = Merge(t.Context(), At(merged), At(dir), check)
		require.NoError(t, err)
		require.Zero(t, added)
	}
	want, err := os.ReadDir(whole)
	require.NoError(t, err)
	for _, entry := range want {
		expected, err := os.ReadFile(filepath.Join(whole, entry.Name()))
		require.NoError(t, err)
		got, err := os.ReadFile(filepath.Join(merged, entry.Name()))
		require.NoError(t, err)
		require.Equal(t, expected, got, entry.Name())
	}
}

func TestMerge_RefusesOtherData(t *testing.T) {
	dir, opts := initialized(t)
	other := opts
	other.Dir, other.NodeID = At(t.TempDir()), wire.NodeID{9}
	s, err := Open(other)
	require.NoError(t, err)
	require.NoError(t, s.Run(t.Context()))
	_, err = Merge(t.Context(), opts.Dir, other.Dir, CheckConfig{Scrypt: opts.Params.Scrypt})
	require.ErrorAs(t, err, new(*MismatchError))

	damage(t, filepath.Join(dir, FileName(0)), 0, 250)
	_, err = Merge(t.Context(), At(t.TempDir()), opts.Dir, CheckConfig{Scrypt: opts.Params.Scrypt, Percent: 50})
	require.ErrorAs(t, err, new(*AlteredError))
}
