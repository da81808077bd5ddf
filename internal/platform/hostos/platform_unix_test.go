//go:build unix

package hostos

import (
	"os"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRelease_EndsALockOfWhichACopyIsOpen(t *testing.T) {
	dir, err := os.OpenRoot(t.TempDir())
	require.NoError(t, err)
	defer dir.Close()
	first, err := OpenLock(dir)
	require.NoError(t, err)
	require.NoError(t, Lock(first))
	inherited, err := syscall.Dup(int(first.Fd()))
	require.NoError(t, err)
	defer syscall.Close(inherited)

	require.NoError(t, Release(first))
	second, err := OpenLock(dir)
	require.NoError(t, err)
	defer second.Close()
	require.NoError(t, Lock(second))
	require.ErrorIs(t, Release(first), os.ErrClosed)
}
