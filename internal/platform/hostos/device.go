package hostos

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Device returns a name for the physical device that has a file or directory, such as "sda". All paths whose reading
// makes one disk seek have the same name: partitions, logical and encrypted volumes, subvolumes and bind mounts. A
// volume on several disks has their names, as in "sda+sdb"; a ZFS dataset has its pool's; a network file system has
// its source. Without such information, each file system is a device. A name is valid until the machine restarts.
func Device(path string) (string, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}
	info, err := os.Stat(path)
	if err != nil {
		return "", err
	}
	inode, ok := InodeOf(info)
	if !ok { // Windows has drives
		return filepath.VolumeName(path), nil
	}
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		path = resolved
	}
	return kernel("/").device(inode.Device, path), nil
}

// kernel is the directory that has Linux's /sys and /proc.
type kernel string

func (k kernel) path(names ...string) string {
	return filepath.Join(append([]string{string(k)}, names...)...)
}

func (k kernel) device(number uint64, path string) string {
	// sysfs names a device MAJOR:MINOR. Linux spreads the bits of both over the device number.
	id := fmt.Sprintf("%d:%d", number>>8&0xfff|number>>32&0xfffff000, number&0xff|number>>12&0xffffff00)
	disks := disksOf(k.path("sys/dev/block", id))
	if len(disks) == 0 { // btrfs, ZFS and NFS have numbers that belong to no block device
		switch mount := k.mountOf(path); {
		case mount.Type == "zfs":
			return mount.pool()
		case mount.isRemote():
			return mount.Source
		case strings.HasPrefix(mount.Source, "/dev/"):
			disks = disksOf(k.blockNamed(filepath.Base(mount.Source)))
		}
	}
	if len(disks) == 0 {
		return id
	}
	slices.Sort(disks)
	return strings.Join(slices.Compact(disks), "+")
}

// disksOf returns the whole disks below a block device's directory in sysfs.
func disksOf(dir string) (disks []string) {
	dir, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return nil
	}
	if _, err := os.Stat(filepath.Join(dir, "partition")); err == nil {
		return disksOf(filepath.Dir(dir))
	}
	below, _ := os.ReadDir(filepath.Join(dir, "slaves")) // a disk has none
	for _, entry := range below {
		disks = append(disks, disksOf(filepath.Join(dir, "slaves", entry.Name()))...)
	}
	if len(disks) == 0 {
		return []string{filepath.Base(dir)}
	}
	return disks
}

// blockNamed returns the directory in sysfs for a name in /dev or /dev/mapper, which a container does not have.
func (k kernel) blockNamed(name string) string {
	files, _ := filepath.Glob(k.path("sys/class/block/*/dm/name")) // the pattern is valid
	for _, file := range files {
		if mapped, err := os.ReadFile(file); err == nil && strings.TrimSpace(string(mapped)) == name {
			return filepath.Dir(filepath.Dir(file))
		}
	}
	return k.path("sys/class/block", name)
}

// mountOf returns the mount that has a path; the zero value if that is not known.
func (k kernel) mountOf(path string) (innermost Mount) {
	for _, m := range k.mountsOf(path) {
		if len(m.Point) >= len(innermost.Point) {
			innermost = m
		}
	}
	return innermost
}

// isRemote reports whether the files of a mount are on a server.
func (m Mount) isRemote() bool { return strings.HasPrefix(m.Type, "nfs") || m.Type == "cifs" }

// pool returns the name of the ZFS pool that has a dataset.
func (m Mount) pool() string {
	pool, _, _ := strings.Cut(m.Source, "/")
	return "zfs:" + pool
}

// Mount is a mounted file system.
type Mount struct {
	ID, Point, Type, Source string
	// Parent is the ID of the mount that has its mount point.
	Parent string
	// Device is MAJOR:MINOR of the file system. It is the same for all its mounts and subvolumes.
	Device string
	// Root is the directory of the file system that is mounted. It is "/" unless this is a bind mount or a subvolume.
	Root string
}

// MountsOf returns the mounts on the way to an absolute path, without using any of them. There are none on systems
// other than Linux.
func MountsOf(path string) []Mount { return kernel("/").mountsOf(path) }

// unescape decodes a path of /proc/self/mountinfo.
var unescape = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

func (k kernel) mountsOf(path string) (found []Mount) {
	for _, m := range k.mounts() {
		if isWithin(m.Point, path) {
			found = append(found, m)
		}
	}
	return found
}

func isWithin(dir, path string) bool {
	rest, hasPrefix := strings.CutPrefix(path, strings.TrimSuffix(dir, "/"))
	return hasPrefix && (rest == "" || rest[0] == '/')
}

// mounts returns the table of mounts, which must not be changed.
func (k kernel) mounts() []Mount {
	if k == "/" {
		return ownMounts.get()
	}
	return k.readMounts()
}

func (k kernel) readMounts() (mounts []Mount) {
	table, _ := os.ReadFile(k.path("proc/self/mountinfo")) // only Linux has it
	for line := range strings.Lines(string(table)) {
		// A line is "ID PARENT DEVICE ROOT MOUNTPOINT ... - TYPE SOURCE OPTIONS".
		before, after, _ := strings.Cut(line, " - ")
		mount := strings.Fields(before)
		system := strings.Fields(after)
		if len(mount) < 5 || len(system) < 2 {
			continue
		}
		mounts = append(mounts, Mount{
			ID: mount[0], Device: mount[2], Root: unescape.Replace(mount[3]), Point: unescape.Replace(mount[4]),
			Parent: mount[1], Type: system[0], Source: unescape.Replace(system[1]),
		})
	}
	return mounts
}
