package hostos

import (
	"testing"

	"github.com/stretchr/testify/require"
)

const farmMounts = `1 1 8:1 / / rw - ext4 /dev/sda1 rw
2 1 8:1 /mnt/farm /farm rw - ext4 /dev/sda1 rw
3 2 8:16 / /farm/d1 rw - ext4 /dev/sdb rw
4 2 8:16 / /farm/again rw - ext4 /dev/sdb rw
5 2 0:50 / /farm/automatic rw - autofs systemd-1 rw
6 5 8:32 / /farm/automatic rw - ext4 /dev/sdc rw
7 2 0:51 / /farm/idle rw - autofs systemd-1 rw
8 2 8:48 / /farm/shelf/covered rw - ext4 /dev/sdd rw
9 8 8:64 / /farm/shelf/covered/too rw - ext4 /dev/sde rw
10 2 8:80 / /farm/shelf rw - ext4 /dev/sdf rw
11 10 8:96 / /farm/shelf/nested rw - ext4 /dev/sdg rw
12 3 8:32 /data/postdata_1.bin /farm/d1/data/postdata_1.bin rw - ext4 /dev/sdc rw
13 3 0:52 / /farm/d1/.zfs/snapshot/old ro - zfs tank@old ro
14 2 8:1 /var/volume /farm/claim rw - ext4 /dev/sda1 rw
15 1 8:112 / /farmhouse rw - ext4 /dev/sdh rw
16 1 8:128 / /farm/beneath rw - ext4 /dev/sdi rw
17 2 0:53 / /farm/a rw - nfs4 nas:/a rw
18 2 0:53 / /farm/b rw - nfs4 nas:/b rw
`

func TestFileSystemsBelow_ListsEachReachableOneOnce(t *testing.T) {
	found, known := kernelWith(t, map[string]string{"proc/self/mountinfo": farmMounts}).fileSystemsBelow("/farm")
	require.True(t, known)
	var ids []string
	for _, m := range found {
		ids = append(ids, m.ID)
	}
	require.Equal(t, []string{"3", "6", "10", "11", "14", "17", "18"}, ids)

	_, known = kernelWith(t, nil).fileSystemsBelow("/farm")
	require.False(t, known, "a table that cannot be read must not unmount all disks")
}

func FuzzFileSystemsBelow(f *testing.F) {
	f.Add(farmMounts)
	f.Fuzz(func(t *testing.T, table string) {
		found, _ := kernelWith(t, map[string]string{"proc/self/mountinfo": "\n" + table}).fileSystemsBelow("/farm")
		for _, m := range found {
			require.Regexp(t, "^/farm/", m.Point)
		}
	})
}
