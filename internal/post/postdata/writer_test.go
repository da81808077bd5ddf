package postdata

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSession_ResumesAfterPowerCut(t *testing.T) {
	for name, missing := range map[string]int{"full length": 0, "inside a label": 100} {
		t.Run(name, func(t *testing.T) {
			dir, opts := initialized(t)
			last := filepath.Join(dir, FileName(3))
			expected, err := os.ReadFile(last)
			require.NoError(t, err)
			damaged := slices.Clone(expected[:len(expected)-missing])
			clear(damaged[512:1024])
			require.NoError(t, os.WriteFile(last, damaged, fileMode))
			s, err := Open(opts)
			require.NoError(t, err)
			require.NoError(t, s.Run(t.Context()))
			got, err := os.ReadFile(last)
			require.NoError(t, err)
			require.Equal(t, expected, got)
		})
	}
}

// Only whole blocks are written directly.
func TestWriter_AppendsBatchesOfAnySize(t *testing.T) {
	f, err := os.Create(filepath.Join(t.TempDir(), FileName(0)))
	require.NoError(t, err)
	defer f.Close()
	w := newWriter(f, t.TempDir(), 1<<16, maxUnsynced)
	var expected []byte
	for _, size := range []uint64{1 << 16, 4096, 4096 + 16, 1 << 16, 16} {
		batch := w.buffer(size)
		_, _ = rand.Read(batch)
		expected = append(expected, batch...)
		w.full <- batch
	}
	require.NoError(t, w.close())
	got, err := os.ReadFile(f.Name())
	require.NoError(t, err)
	require.Equal(t, expected, got)
}
