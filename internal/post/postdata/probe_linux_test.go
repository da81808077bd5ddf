package postdata

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

func TestProbe_FailsOnADeadDiskThatIsCached(t *testing.T) {
	needs.Root(t)
	needs.Programs(t, "mkfs.ext4", "findmnt", "losetup")
	image, dir := filepath.Join(t.TempDir(), "image"), t.TempDir()
	require.NoError(t, os.WriteFile(image, nil, 0o600))
	require.NoError(t, os.Truncate(image, 4<<20))
	setUp := `mkfs.ext4 -q -O ^has_journal "$0" && mount -o loop,noatime,errors=continue "$0" "$1" 2>&1`
	if out, err := exec.Command("sh", "-c", setUp, image, dir).CombinedOutput(); err != nil {
		needs.Missing(t, "ext4 on loop devices: "+string(out))
	}
	t.Cleanup(func() { require.NoError(t, syscall.Unmount(dir, syscall.MNT_DETACH)) })
	device, err := exec.Command("findmnt", "-no", "SOURCE", dir).Output()
	require.NoError(t, err)
	path := filepath.Join(dir, FileName(0))
	require.NoError(t, os.WriteFile(path, make([]byte, 1<<16), 0o600))
	require.NoError(t, Probe(At(dir), FileName(0)))
	require.NoError(t, exec.Command("sync", "-f", dir).Run())
	_, err = os.ReadFile(path)
	require.NoError(t, err)

	require.NoError(t, os.Truncate(image, 0))
	require.NoError(t, exec.Command("losetup", "--set-capacity", strings.TrimSpace(string(device))).Run())
	require.ErrorIs(t, Probe(At(dir), FileName(0)), syscall.EIO)
}
