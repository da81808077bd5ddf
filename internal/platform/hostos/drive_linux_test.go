package hostos

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func kernelWith(t *testing.T, files map[string]string) kernel {
	k := kernel(t.TempDir())
	for path, content := range files {
		require.NoError(t, os.MkdirAll(filepath.Dir(k.path(path)), 0o700))
		require.NoError(t, os.WriteFile(k.path(path), []byte(content), 0o600))
	}
	return k
}

func TestDrives_DescribeTheHardware(t *testing.T) {
	k := kernelWith(t, map[string]string{
		"sys/block/sda/device/model":      "ST16000NM001G   \n",
		"sys/block/sda/device/vpd_pg80":   "\x00\x80\x00\x24  ZL2A\x00",
		"sys/block/nvme0n1/device/serial": "S4EW \n", "sys/block/vda/serial": "virtual",
		"sys/block/sdb/device/vpd_pg80": "\x00", "dev/disk/by-path/no-link": "",
	})
	for link, to := range map[string]string{"pci-0-ata-1": "sda", "pci-0-ata-0-part1": "sda1"} {
		require.NoError(t, os.Symlink("../../"+to, k.path("dev/disk/by-path", link)))
	}
	require.Equal(t, []Drive{
		{Name: "nvme0n1", Serial: "S4EW"},
		{Name: "sda", Model: "ST16000NM001G", Serial: "ZL2A", ByPath: "pci-0-ata-1"},
		{Name: "sdb"},
		{Name: "vda", Serial: "virtual"},
	}, k.drives("nvme0n1+sda+sdb+vda"))
	for _, device := range []string{"", "0:43", "zfs:tank", "nas:/disk1"} {
		require.Empty(t, k.drives(device), device)
	}
}

func TestDeviceState_ChangesWhenADriveIsLost(t *testing.T) {
	k := kernelWith(t, map[string]string{
		"sys/block/sda/size": "100\n", "sys/block/sdb/size": "100\n", "sys/block/sdb/device/state": "running\n",
	})
	running := k.deviceState("sda+sdb")
	require.Equal(t, running, k.deviceState("sda+sdb"))
	require.NoError(t, os.WriteFile(k.path("sys/block/sdb/device/state"), []byte("offline\n"), 0o600))
	offline := k.deviceState("sda+sdb")
	require.NotEqual(t, running, offline)
	require.NoError(t, os.RemoveAll(k.path("sys/block/sda")))
	require.NotEqual(t, offline, k.deviceState("sda+sdb"))
}

func TestOnSystemDisk_UnlessSomethingIsMountedThere(t *testing.T) {
	k := kernelWith(t, map[string]string{"proc/self/mountinfo": `1 0 8:1 / / rw - ext4 /dev/sda1 rw
2 1 8:16 / /mnt/d1 rw - ext4 /dev/sdb rw
3 1 0:40 / /media rw - tmpfs tmpfs rw
4 1 8:1 /var/lib/volume /disks/claim rw - ext4 /dev/sda1 rw
`})
	for dir, expected := range map[string]bool{
		"/": true, "/mnt/d2": true, "/mnt/d10": true, "/media/d1": true,
		"/mnt/d1": false, "/mnt/d1/post": false, "/media": false, "/disks/claim": false,
	} {
		require.Equal(t, expected, k.onSystemDisk(dir), dir)
	}
	require.False(t, kernelWith(t, nil).onSystemDisk("/mnt/d2"), "other systems have no table of mounts")
}

func TestFileSystem_IsTheSameByEveryPath(t *testing.T) {
	nameOf := func(path string) string {
		name, err := FileSystem(path)
		require.NoError(t, err)
		return name
	}
	dir := t.TempDir()
	link := filepath.Join(dir, "link")
	require.NoError(t, os.Symlink("/proc", link))
	require.Equal(t, nameOf(dir), nameOf(t.TempDir()))
	require.Equal(t, nameOf("/proc"), nameOf(link))
	require.NotEqual(t, nameOf(dir), nameOf(link))
	_, err := FileSystem(filepath.Join(dir, "missing"))
	require.ErrorIs(t, err, os.ErrNotExist)
}

func TestPathsTo_FollowsBindMountsBothWays(t *testing.T) {
	root := t.TempDir()
	require.NoError(t, os.MkdirAll(filepath.Join(root, "proc/self"), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(root, "proc/self/mountinfo"), []byte(
		"1 0 8:1 / / rw - ext4 /dev/sda1 rw\n"+
			"2 1 8:17 / /mnt/d1 rw - ext4 /dev/sdb1 rw\n"+
			"3 1 8:17 /id /old/id rw - ext4 /dev/sdb1 rw\n"), 0o600))
	require.Equal(t, []string{"/old/id", "/mnt/d1/id"}, kernel(root).pathsTo("/old/id"))
	require.Equal(t, []string{"/mnt/d1/id", "/old/id"}, kernel(root).pathsTo("/mnt/d1/id"))
	require.Equal(t, []string{"/mnt/d1/idle"}, kernel(root).pathsTo("/mnt/d1/idle"))
}
