package postworker

import (
	"context"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// mountInterval is how often the table of mounts is read, unless disks are probed more often.
const mountInterval = 2 * time.Second

// mountWatcher keeps a disk for each file system below the disk root (docs/design/storage.md). It never touches these
// file systems, so one that hangs delays no other.
type mountWatcher struct {
	*Service
	work *actor.Group
	// root is the disk root without links; empty if the worker has none.
	root string
	// occupied has the last contract.ReportReply.Occupied, until that is compared with the disks.
	occupied atomic.Pointer[[]string]

	// mu orders updates, so that a place is not announced as vacant after its next disk.
	mu sync.Mutex
	// ignored are the mounts that were logged as beyond the limits.
	ignored []hostos.Mount
}

func (s *Service) newMountWatcher(ctx context.Context, work *actor.Group) *mountWatcher {
	w := &mountWatcher{Service: s, work: work}
	if s.cfg.DiskRoot == "" {
		return w
	}
	root := filepath.Clean(s.cfg.DiskRoot)
	resolved, err := diskwatch.Run(ctx, root, s.cfg.DiskTimeout, func(context.Context) (string, error) {
		defer diskwatch.Call(root)()
		return filepath.EvalSymlinks(root)
	})
	w.root = resolved
	if err != nil { // it may be created later
		w.root = root
	}
	s.deps.Log.Info("watching for mounted disks", "dir", w.root)
	return w
}

// run follows the mounts until ctx ends.
func (w *mountWatcher) run(ctx context.Context) {
	interval := min(mountInterval, w.cfg.Scan)
	for w.root != "" && actor.Sleep(ctx, actor.OnBeat(time.Now(), interval)) == nil {
		w.update(ctx)
	}
}

// update makes the disks match the mounts. New disks are watched until they are unmounted, or ctx ends.
func (w *mountWatcher) update(ctx context.Context) {
	if w.root == "" {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	mounts, known := hostos.FileSystemsBelow(w.root)
	if !known {
		return
	}
	paths := w.removeUnmounted(mounts)
	for _, d := range w.addMounted(mounts) { // each search must know all other disks
		w.startWatching(ctx, w.work, d)
	}
	if occupied := w.occupied.Swap(nil); occupied != nil {
		paths = append(paths, *occupied...)
	}
	w.announceVacant(ctx, paths)
}

// removeUnmounted stops all work on the disks that are gone, which closes their files. It returns their paths.
func (w *mountWatcher) removeUnmounted(mounts []hostos.Mount) (paths []string) {
	for _, d := range w.disks.list() {
		if !d.isDiscovered() || slices.Contains(mounts, d.mounted) {
			continue
		}
		w.disks.remove(d)
		w.running.stopMatching(func(j *job) bool { return j.disk == d }, errDiskChanged)
		d.watching.Stop()
		diskwatch.MarkDetached(d.Path)
		d.markKnown()
		d.forgetDirs()
		close(d.removed)
		w.deps.Log.Info("disk unmounted", "dir", d.Path)
		paths = append(paths, d.Path)
	}
	return paths
}

func (w *mountWatcher) addMounted(mounts []hostos.Mount) (added []*disk) {
	loggedBefore := w.ignored
	w.ignored = nil
	for _, m := range mounts {
		place := w.placeOf(m.Point)
		hasValidName := utf8.ValidString(place.Disk) && contract.ValidPlacement(place.String())
		switch {
		case w.isInUse(m.Point):
		case hasValidName && len(w.disks.list()) < contract.MaxDisks:
			d := w.newDisk(settings.Disk{Name: place.Disk, Path: m.Point})
			d.mounted = m
			w.disks.add(d)
			added = append(added, d)
		default:
			w.ignored = append(w.ignored, m)
			if !slices.Contains(loggedBefore, m) {
				w.deps.Log.Error("mount ignored: the worker has too many disks, or the name is invalid", "dir", m.Point)
			}
		}
	}
	return added
}

func (w *mountWatcher) placeOf(point string) contract.Place {
	name, _ := filepath.Rel(w.root, point) // both are absolute
	return contract.Place{Worker: w.cfg.Place, Disk: name}
}

// isInUse reports whether a disk has the name of a mount point, or the settings have a disk on its file system.
func (w *mountWatcher) isInUse(point string) bool {
	place := w.placeOf(point)
	return slices.ContainsFunc(w.disks.list(), func(d *disk) bool {
		isConfiguredThere := !d.isDiscovered() && within(point, d.Path)
		return d.at == place || isConfiguredThere
	})
}

// announceVacant announces those of some paths below the root that have no disk. After a failure, the reply to the
// next report has them again.
func (w *mountWatcher) announceVacant(ctx context.Context, paths []string) {
	for _, path := range paths {
		if !within(w.root, path) || w.isInUse(path) {
			continue
		}
		request := contract.AnnounceRequest{Name: w.placeOf(path).Disk, Vacant: true}
		if _, err := w.deps.Queue.Announce(ctx, w.worker, request); err != nil {
			w.deps.Log.Debug("announcing an unmounted disk failed", "dir", path, "err", err)
			return
		}
	}
}
