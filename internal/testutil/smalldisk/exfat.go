package smalldisk

import (
	"bytes"
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// ExFAT returns the root of a new file system without hard links, modes and owners. All its files belong to a user.
func ExFAT(tb testing.TB, user int) string {
	tb.Helper()
	needs.Root(tb)
	needs.Programs(tb, "mkfs.exfat", "mount.exfat-fuse", "losetup")
	image := filepath.Join(tb.TempDir(), "image")
	dir := tb.TempDir()
	// A loop device that is detached while it is open disappears with its mount.
	const script = `truncate -s 16M "$0" && mkfs.exfat "$0" && loop=$(losetup -f --show "$0") &&
		trap 'losetup -d $loop' EXIT && mount.exfat-fuse -o "uid=$2" $loop "$1"`
	out, err := exec.CommandContext(tb.Context(), "sh", "-c", script, image, dir, fmt.Sprint(user)).CombinedOutput()
	if bytes.Contains(out, []byte("losetup: ")) {
		needs.Missing(tb, "loop devices: "+string(out))
	}
	require.NoError(tb, err, "%s", out)
	tb.Cleanup(func() { require.NoError(tb, unix.Unmount(dir, unix.MNT_DETACH)) })
	return dir
}
