package hostos

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// Machine returns a name that is the same for all processes on this kernel, also in containers, and differs on every
// other machine, also on one from the same image. It changes when the machine restarts.
func Machine() string { return machine() }

var machine = sync.OnceValue(func() string {
	bootID, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil { // only Linux has it
		host, _ := os.Hostname()
		return shortHash(host)
	}
	return shortHash(string(bootID))
})

func shortHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:10])
}

// FileSystem returns a name for the free space from which a file or directory takes its blocks. All mounts and
// subvolumes of a file system have the same name, and so do the datasets of a ZFS pool, and the mounts of a network
// file system on several machines. A name is valid until the machine restarts.
func FileSystem(path string) (string, error) {
	path, err := resolve(path)
	if err != nil {
		return "", err
	}
	switch mount := kernel("/").mountOf(path); {
	case mount.isRemote():
		return shortHash(mount.Source), nil
	case mount.Type == "zfs":
		return shortHash(Machine() + mount.pool()), nil
	case mount.Device != "":
		return shortHash(Machine() + mount.Device), nil
	}
	info, err := os.Stat(path)
	if err != nil {
		return "", err
	}
	inode, _ := InodeOf(info) // Windows has drives instead
	return shortHash(fmt.Sprint(Machine(), filepath.VolumeName(path), inode.Device)), nil
}

func resolve(path string) (string, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(path)
}

// systemMounts are the root, and the directories that exist to hold mount points.
var systemMounts = []string{"/", "/mnt", "/media"}

// OnSystemDisk reports whether a directory is on the file system of the operating system, as it is when the disk that
// belongs there has failed to mount. It is false on systems other than Linux.
func OnSystemDisk(dir string) (bool, error) {
	dir, err := resolve(dir)
	if err != nil {
		return false, err
	}
	return kernel("/").onSystemDisk(dir), nil
}

// WouldBeOnSystemDisk is OnSystemDisk for a directory that is yet to be created. Its parent must exist.
func WouldBeOnSystemDisk(dir string) (bool, error) {
	parent, err := resolve(filepath.Dir(dir))
	if err != nil {
		return false, err
	}
	return kernel("/").onSystemDisk(filepath.Join(parent, filepath.Base(dir))), nil
}

func (k kernel) onSystemDisk(dir string) bool {
	point := k.mountOf(dir).Point
	isMountedOnPurpose := point == dir && dir != "/"
	return !isMountedOnPurpose && slices.Contains(systemMounts, point)
}

// IsOverlay reports whether a directory is on an overlay file system. That keeps its lower directories readable when
// their disks are unmounted.
func IsOverlay(dir string) bool {
	dir, err := resolve(dir)
	return err == nil && kernel("/").mountOf(dir).Type == "overlay"
}

// PathsTo returns the paths by which mounts lead to a directory, beginning with its path without links.
func PathsTo(dir string) ([]string, error) {
	dir, err := resolve(dir)
	if err != nil {
		return nil, err
	}
	return kernel("/").pathsTo(dir), nil
}

func (k kernel) pathsTo(dir string) []string {
	own := k.mountOf(dir)
	inFileSystem := filepath.Join(own.Root, strings.TrimPrefix(dir, own.Point))
	paths := []string{dir}
	for _, other := range k.mounts() {
		if other.Device == own.Device && other.ID != own.ID && isWithin(other.Root, inFileSystem) {
			paths = append(paths, filepath.Join(other.Point, strings.TrimPrefix(inFileSystem, other.Root)))
		}
	}
	return paths
}
