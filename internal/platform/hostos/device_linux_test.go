package hostos

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

func TestDevice_FindsThePhysicalDisks(t *testing.T) {
	k := kernel(t.TempDir())
	create := func(path string) string {
		require.NoError(t, os.MkdirAll(filepath.Dir(k.path(path)), 0o700))
		return k.path(path)
	}
	for path, content := range map[string]string{
		"sys/devices/sda/sda1/partition": "1", "sys/devices/sda/sda2/partition": "2", "sys/devices/sdb/size": "1",
		"sys/devices/dm-1/dm/name": "secret\n", "sys/devices/md0/md0p1/partition": "1",
		"proc/self/mountinfo": `1 0 8:1 / / rw - ext4 /dev/sda1 rw
2 1 0:40 /@post /mnt/my\040disk rw shared:1 - btrfs /dev/mapper/secret rw
3 1 0:41 / /tank/a rw - zfs tank/a rw
4 1 0:42 / /tank/a/nas rw - nfs4 nas:/disk1 rw
5 1 0:43 / /tank/ab rw - tmpfs tmpfs rw
6 1 0:44 / /b rw - btrfs /dev/sdb rw
`,
	} {
		require.NoError(t, os.WriteFile(create(path), []byte(content), 0o600))
	}
	for link, to := range map[string]string{
		"dev/block/8:1": "sda/sda1", "dev/block/8:2": "sda/sda2", "dev/block/8:16": "sdb", "dev/block/253:300": "dm-1",
		"dev/block/259:0": "md0/md0p1", "class/block/dm-1": "dm-1", "class/block/sdb": "sdb",
		"devices/dm-0/slaves/sda1": "sda/sda1", "devices/dm-0/slaves/sda2": "sda/sda2",
		"devices/dm-1/slaves/dm-0": "dm-0", "devices/md0/slaves/sdb": "sdb", "devices/md0/slaves/sda2": "sda/sda2",
	} {
		require.NoError(t, os.Symlink(k.path("sys/devices", to), create("sys/"+link)))
	}
	for _, c := range []struct {
		major, minor   uint32
		path, expected string
	}{
		{8, 1, "/", "sda"}, {8, 2, "/x", "sda"}, {8, 16, "/x", "sdb"}, {253, 300, "/x", "sda"},
		{259, 0, "/x", "sda+sdb"},
		{0, 77, "/mnt/my disk/id", "sda"}, {0, 41, "/tank/a", "zfs:tank"}, {0, 42, "/tank/a/nas/id", "nas:/disk1"},
		{0, 43, "/tank/ab/id", "0:43"}, {0, 78, "/b/id", "sdb"},
	} {
		require.Equal(t, c.expected, k.device(unix.Mkdev(c.major, c.minor), c.path), c)
	}
	_, err := Device(k.path("missing"))
	require.ErrorIs(t, err, os.ErrNotExist)
	name, err := Device(string(k))
	require.NoError(t, err)
	require.NotEmpty(t, name)
}
