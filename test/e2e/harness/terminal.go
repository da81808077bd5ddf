package harness

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// OpenTerminal returns the two sides of a new terminal of 80 by 24. A command gets the device, which the caller must
// close. Its output is read from control.
func OpenTerminal(t *testing.T) (control, device *os.File) {
	t.Helper()
	fd, err := unix.Open("/dev/ptmx", unix.O_RDWR|unix.O_NOCTTY|unix.O_CLOEXEC|unix.O_NONBLOCK, 0)
	require.NoError(t, err)
	control = os.NewFile(uintptr(fd), "/dev/ptmx")
	t.Cleanup(func() { _ = control.Close() })
	const unlocked = 0
	require.NoError(t, unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, unlocked))
	require.NoError(t, unix.IoctlSetWinsize(fd, unix.TIOCSWINSZ, &unix.Winsize{Col: 80, Row: 24}))
	number, err := unix.IoctlGetUint32(fd, unix.TIOCGPTN)
	require.NoError(t, err)
	device, err = os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	require.NoError(t, err)
	return control, device
}

// InTerminal is Run for a command whose output goes to a terminal, to which it fits its tables.
func (c CLI) InTerminal(args ...string) string {
	c.T.Helper()
	control, device := OpenTerminal(c.T)
	cmd := Command(c.T, slices.Concat(args, []string{"--data-dir", c.DataDir})...)
	cmd.Stdout = device
	cmd.Stderr = device
	process := Start(c.T, cmd)
	require.NoError(c.T, device.Close())
	out, _ := io.ReadAll(control) // Linux reports the end as an error
	require.NoError(c.T, process.Wait(), "%s", out)
	return strings.ReplaceAll(string(out), "\r\n", "\n")
}
