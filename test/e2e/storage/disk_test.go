package storage

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// systemDisk has the bays of all machines.
const systemDisk = "/mnt"

// unsearched is a directory that no scan enters, so it can have another disk.
const unsearched = "lost+found"

// Patterns for disk.find.
const (
	labelFiles  = "postdata_*.bin"
	hiddenFiles = "postdata_*.hidden"
)

func labelFile(k int) string { return fmt.Sprintf("postdata_%d.bin", k) }

// disk is a file system in a bay of a machine.
type disk struct {
	machine *machine
	bay     string
	// root is where the test sees the file system. No worker knows that path.
	root string
	// device is the same for all disks that leave the machine together.
	device  string
	unplug  func()
	removed bool
	// lower is the disk below an overlay; nil for other disks.
	lower *disk
}

// place leaves out the worker if that is the node's own, which has no name.
func (d *disk) place() string { return strings.TrimPrefix(d.machine.name+":"+d.bay, ":") }

// path is where the machine sees the disk.
func (d *disk) path() string { return filepath.Join(diskRoot(d.machine.name), d.bay) }

func diskRoot(machine string) string { return filepath.Join(systemDisk, cmp.Or(machine, "own")) }

// find returns the files in the directories of the disk whose names match a pattern.
func (d *disk) find(pattern string) []string {
	found, _ := filepath.Glob(filepath.Join(d.root, "*", pattern)) // the patterns are valid
	return found
}

func (d *disk) hasFile(name string, content []byte) bool {
	return slices.ContainsFunc(d.find(name), func(path string) bool {
		found, err := os.ReadFile(path)
		return err == nil && bytes.Equal(found, content)
	})
}

// newFileSystem returns the root of an empty one. size is in MiB.
func (s *site) newFileSystem(size int) string { return smalldisk.New(s.T, size).Dir }

// mount mounts something until unmount is called, or the site is judged.
func (s *site) mount(source, target, kind string, flags uintptr, options string) (unmount func()) {
	require.NoError(s, unix.Mount(source, target, kind, flags, options), "%s at %s", source, target)
	// It fails if the mount has ended with its file, or with the mount above it.
	unmount = sync.OnceFunc(func() { _ = unix.Unmount(target, unix.MNT_DETACH) })
	s.unmounts = append(s.unmounts, unmount)
	s.Cleanup(unmount)
	return unmount
}

func (s *site) bind(source, target string) (unmount func()) {
	return s.mount(source, target, "", unix.MS_BIND, "")
}

// emptyBay returns a disk that is not mounted.
func (s *site) emptyBay(m *machine, bay, root string) *disk {
	d := &disk{machine: m, bay: bay, root: root, device: root}
	require.NoError(s, os.MkdirAll(d.path(), 0o755))
	s.disks = append(s.disks, d)
	return d
}

// plug mounts a file system in a bay.
func (s *site) plug(m *machine, bay, root string) *disk {
	d := s.emptyBay(m, bay, root)
	d.unplug = s.bind(root, d.path())
	return d
}

// add waits until the node has found a disk, and confirms the disk if the node asks for that.
func (s *site) add(d *disk) *disk {
	s.keepNumber(d)
	s.Await(d.place()+" is available", func() bool {
		status := s.statusOf(d)
		if strings.Contains(status.GetError()+status.GetWarning(), "smeshery disk add "+d.place()) {
			s.requireRefusal("--yes", "disk", "add", d.place())
			s.cli.Run("disk", "add", d.place(), "--yes")
		}
		return status != nil && status.Error == ""
	})
	return d
}

// keepNumber keeps the kernel from giving the number of a file system to another site, whose machines would have
// kernels of their own in a real farm.
func (s *site) keepNumber(d *disk) {
	open, err := os.Open(d.path())
	require.NoError(s, err)
	s.atEnd(func() { _ = open.Close() })
}

// addNew gives a machine an empty disk with free space for a few identities.
func (s *site) addNew(m *machine, bay string) *disk { return s.add(s.plug(m, bay, s.newFileSystem(8))) }

// remove takes the physical device of a disk away for ever.
func (s *site) remove(taken *disk) {
	for _, d := range s.disks {
		if d.device != taken.device || d.removed {
			continue
		}
		d.unplug()
		d.removed = true
		entries, err := os.ReadDir(d.root)
		require.NoError(s, err)
		for _, entry := range entries {
			if entry.Name() != unsearched {
				require.NoError(s, os.RemoveAll(filepath.Join(d.root, entry.Name())))
			}
		}
	}
}

// newPartitions returns the roots of two file systems on one device.
func (s *site) newPartitions() (first, second string) {
	dir := s.TempDir()
	// A loop device that is detached while it is in use disappears with its last mount.
	harness.Shell(s.T, `cd "$1"
		truncate -s 40M image
		loop=$(losetup --find --partscan --show image)
		trap 'losetup --detach $loop' EXIT
		for k in 1 2; do
			addpart $loop $k $((k * 34000 - 32000)) 32768
			mknod device$k b $(tr : ' ' </sys/class/block/${loop#/dev/}p$k/dev)
			mkfs.ext4 -q device$k
			mkdir $k
			mount device$k $k
		done`, s.withDeviceFiles(dir))
	return s.unmountAtEnd(dir, "1"), s.unmountAtEnd(dir, "2")
}

// withDeviceFiles covers a directory with a file system that allows device files, which the one of /tmp may not.
func (s *site) withDeviceFiles(dir string) string {
	require.NoError(s, unix.Mount("tmpfs", dir, "tmpfs", 0, ""))
	return s.unmountAtEnd(dir)
}

func (s *site) unmountAtEnd(names ...string) (path string) {
	path = filepath.Join(names...)
	s.Cleanup(func() { require.NoError(s, unix.Unmount(path, unix.MNT_DETACH)) })
	return path
}
