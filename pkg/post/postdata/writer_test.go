package postdata

import (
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
