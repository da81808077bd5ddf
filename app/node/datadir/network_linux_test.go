package datadir_test

import (
	"os"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/app/node/datadir"
)

func TestExists_CountsTheDirectoryOfAnotherUser(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.Chmod(".", 0o711))
	require.NoError(t, os.Mkdir("closed", 0))
	if os.Geteuid() == 0 { // root may enter everything
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		require.NoError(t, unix.Setfsuid(65534))
		defer func() { require.NoError(t, unix.Setfsuid(0)) }()
	}
	require.True(t, datadir.Exists("closed"))
	require.False(t, datadir.Exists("closed/spacemesh"), "sudo may keep the HOME of another user")
}
