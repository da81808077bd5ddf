package postworker

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/post/postdata"
)

// mountFile, in the state directory of a disk, has the mount point of the file system on which it was seen last.
const mountFile = "mount"

// mountPoint returns the mount point of the file system which has a path, or would have it.
func mountPoint(path string) (string, error) {
	for ; path != filepath.Dir(path); path = filepath.Dir(path) {
		device, err := deviceOf(path)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		parent, parentErr := deviceOf(filepath.Dir(path))
		if err := errors.Join(err, parentErr); err != nil || device != parent {
			return path, err
		}
	}
	return path, nil
}

// within reports whether a path is a directory, or is below it.
func within(dir, path string) bool {
	below, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(below)
}

// isDiscovered reports whether the disk was found below the disk root, and is not from the settings.
func (d *disk) isDiscovered() bool { return d.mounted != hostos.Mount{} }

// hasLostMount reports whether the path of a discovered disk now leads to its bare mount point, or to its successor.
func (d *disk) hasLostMount() bool {
	return d.isDiscovered() && !slices.Contains(hostos.MountsOf(d.Path), d.mounted)
}

// rememberMount stores the mount point of an available disk of the settings.
func (d *disk) rememberMount(ctx context.Context) error {
	if d.stateDir == "" || d.isDiscovered() {
		return nil
	}
	return d.withHangTimeout(ctx, func() error {
		point, err := mountPoint(d.Path)
		if err != nil || within(point, d.stateDir) { // a record on the disk itself would vanish with it
			return err
		}
		if err := os.MkdirAll(d.stateDir, 0o700); err != nil {
			return err
		}
		return atomicfile.Replace(filepath.Join(d.stateDir, mountFile), []byte(point), 0o600)
	})
}

// isUnmounted reports whether the disk was on a file system that is not mounted now. In doubt it is true.
func (d *disk) isUnmounted(ctx context.Context) bool {
	if d.isDiscovered() {
		return d.hasLostMount()
	}
	if d.stateDir == "" {
		return false
	}
	isGone, err := diskwatch.Run(ctx, d.Path, d.timeout, func(context.Context) (bool, error) {
		oldMount, err := postdata.ReadFile(postdata.At(d.stateDir), mountFile)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // a new disk has none
			return true, err
		}
		if len(oldMount) == 0 || !within(string(oldMount), d.Path) { // a disk with a name may have got another path
			return false, nil
		}
		currentMount, err := mountPoint(d.Path)
		return !within(string(oldMount), currentMount), err
	})
	return isGone || err != nil
}
