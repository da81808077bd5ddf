package hostos

import (
	"os"
	"os/exec"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLock_ExcludesOthersUntilClosed(t *testing.T) {
	dir, err := os.OpenRoot(t.TempDir())
	require.NoError(t, err)
	defer dir.Close()
	first, err := OpenLock(dir)
	require.NoError(t, err)
	second, err := OpenLock(dir)
	require.NoError(t, err)
	defer second.Close()
	require.NoError(t, Lock(first))
	require.ErrorIs(t, Lock(second), ErrLocked)
	require.NoError(t, first.Close())
	require.NoError(t, Lock(second))
}

func TestKill_FindsProcesses(t *testing.T) {
	require.NoError(t, Kill(os.Getpid(), 0))
	ended := exec.CommandContext(t.Context(), os.Args[0], "-test.list=none")
	require.NoError(t, ended.Run())
	require.ErrorIs(t, Kill(ended.Process.Pid, 0), syscall.ESRCH)
}
