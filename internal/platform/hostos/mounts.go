package hostos

import (
	"slices"
	"strings"
)

// FileSystemsBelow returns one mount of each file system that can be reached below a directory, whose path must have no
// links. It reads only the kernel's table, so it neither hangs on a file system nor keeps one busy. Without that table,
// as on systems other than Linux, known is false.
func FileSystemsBelow(dir string) (_ []Mount, known bool) { return kernel("/").fileSystemsBelow(dir) }

func (k kernel) fileSystemsBelow(dir string) (found []Mount, known bool) {
	all := k.mounts()
	var visible []Mount
	for _, m := range all {
		isPlaceholder := m.Type == "autofs"
		isHidden := strings.Contains(strings.TrimPrefix(m.Point, dir), "/.") // such as a snapshot in .zfs
		if m.isBelow(dir) && !isPlaceholder && !isHidden && !m.isCovered(all) {
			visible = append(visible, m)
		}
	}
	for _, m := range visible {
		isNested := slices.ContainsFunc(visible, func(outer Mount) bool { return m.isBelow(outer.Point) })
		belongsToOuter := isNested && m.IsPartial()
		isSecondPath := slices.ContainsFunc(found, m.hasSameFiles)
		if !belongsToOuter && !isSecondPath {
			found = append(found, m)
		}
	}
	return found, len(all) > 0
}

// IsPartial reports whether the mount shows only one directory or file of its file system.
func (m Mount) IsPartial() bool { return m.Root != "/" }

func (m Mount) isBelow(dir string) bool { return m.Point != dir && isWithin(dir, m.Point) }

// hasSameFiles also compares the sources of remote mounts, because the exports of one server can share a number.
func (m Mount) hasSameFiles(other Mount) bool {
	isOtherExport := m.isRemote() && m.Source != other.Source
	return m.Device == other.Device && m.Root == other.Root && !isOtherExport
}

// isCovered reports whether another mount lies over this one, or over a directory on the way to it.
func (m Mount) isCovered(all []Mount) bool {
	ancestry := m.ancestry(all)
	return slices.ContainsFunc(all, func(other Mount) bool {
		next, isOnAncestor := ancestry[other.Parent]
		_, isAncestor := ancestry[other.ID]
		return isOnAncestor && !isAncestor && isWithin(other.Point, next)
	})
}

// ancestry has the IDs of a mount and of the mounts above it, each with the path at which the way to it continues.
func (m Mount) ancestry(all []Mount) map[string]string {
	ancestry := map[string]string{m.ID: m.Point}
	for {
		at := slices.IndexFunc(all, func(other Mount) bool { return other.ID == m.Parent })
		if _, seen := ancestry[m.Parent]; seen || at < 0 {
			return ancestry
		}
		ancestry[m.Parent] = m.Point
		m = all[at]
	}
}
