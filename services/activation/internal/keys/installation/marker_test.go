package installation

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReadNote_UnreadableIsNotDamaged(t *testing.T) {
	if os.Getuid() == 0 {
		t.Skip("root reads everything")
	}
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, File), nil, 0))
	err := New(nil, dir, nil, slog.New(slog.DiscardHandler)).Check(t.Context())
	require.ErrorContains(t, err, "chown")
	var mismatch *MismatchError
	require.NotErrorAs(t, err, &mismatch)
}

func TestSamePlace_KernelsThatLearnBirthTimes(t *testing.T) {
	require.True(t, samePlace("inode 5", "inode 5, made 2030-01-01T00:00:00Z"))
	require.False(t, samePlace("inode 5", "inode 55"))
	require.False(t, samePlace("inode 5, made 2030-01-01T00:00:00Z", "inode 5, made 2030-01-01T00:00:01Z"))
}
