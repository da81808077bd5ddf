package postworker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// finding is the content of a directory.
type finding struct {
	// node is zero if the identity is unknown.
	node wire.NodeID
	dir  postdata.Dir
	// data is nil if the directory has none that matches its metadata. flaw is why it cannot be proved, and names the
	// directory.
	data *contract.PostData
	flaw error
	// files is the number of label files, and missing the bytes that they lack.
	files, missing uint64
	device         uint64
	labels         contract.LabelFiles
}

// copy returns the finding for the inventory.
func (f *finding) copy() contract.Copy {
	c := contract.Copy{Data: *cmp.Or(f.data, &contract.PostData{Node: f.node}), Invalid: f.data == nil}
	c.Data.Dir = nameOf(f.dir)
	c.Data.Files = &f.labels
	if f.flaw != nil {
		c.Flaw = reason(f.flaw)
		c.FlawClass = string(errclass.Of(f.flaw))
	}
	return c
}

// nameOf returns the path of a directory as the queue stores it.
func nameOf(dir postdata.Dir) string { return truncate(dir.String(), 1000) }

// quality decides among the directories of one identity, for a task that names none.
func (f *finding) quality() int {
	switch {
	case f == nil:
		return 0
	case f.data == nil:
		return 1
	case !f.data.Complete:
		return 2
	}
	return 3
}

// search inspects the directories that may have data, one after another. It also inspects those in which identities
// are expected: they may hang, or lie beyond the bounds of the search.
func (d *disk) search(ctx context.Context, s, last *scan) error {
	search := postdata.Search{Root: d.Path, Skip: d.otherDisks(), Timeout: d.timeout}
	candidates, err := search.Run(ctx)
	if err != nil {
		return err
	}
	s.status.KeyFile = truncate(candidates.KeyFile, contract.MaxReason)
	if s.secretOnDisk == "" {
		s.doubt = truncate(d.doubtAbout(&candidates), maxDoubt)
	}
	s.all = make(map[string]*finding)
	s.bestOf = make(map[wire.NodeID]*finding)
	var remembered []contract.KnownCopy
	if candidates.Missed != nil {
		remembered, s.partial = d.rememberedCopies(s, last)
	}
	expected := d.expectedDirs(ctx, s, candidates.Named, remembered)
	known := slices.SortedFunc(maps.Keys(expected), func(a, b postdata.Dir) int {
		return cmp.Compare(a.String(), b.String())
	})
	missed := withUser(candidates.Missed)
	seen := make(map[string]bool)
	for _, dir := range append(known, candidates.Dirs...) {
		if seen[dir.String()] || ctx.Err() != nil {
			continue
		}
		seen[dir.String()] = true
		f := d.inspect(ctx, dir, expected[dir])
		if f.data != nil || f.flaw != nil {
			s.all[nameOf(dir)] = f
		}
		switch {
		case f.node == wire.NodeID{}:
			missed = cmp.Or(missed, f.flaw)
		case f.quality() > s.bestOf[f.node].quality():
			s.bestOf[f.node] = f
		}
	}
	if missed != nil {
		s.status.Warning = reason(missed)
	}
	return context.Cause(ctx)
}

// expectCopies lets the following scans open the directories that the node knows.
func (d *disk) expectCopies(known []contract.KnownCopy) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.known = known
	d.hasAsked = true
}

// rememberedCopies returns the copies that an incomplete search must not lose. The node may know further ones, unless
// it has been asked.
func (d *disk) rememberedCopies(s, last *scan) (copies []contract.KnownCopy, mustAsk bool) {
	if s.secretOnDisk == last.secretOnDisk {
		for _, f := range last.all {
			copies = append(copies, contract.KnownCopy{Node: f.node, Dir: f.dir.String()})
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Concat(d.known, copies), !d.hasAsked
}

// expectedDirs returns the directories in which identities were found before, or that the root has for them. An entry
// of the root that cannot be resolved is added to the scan as a flaw.
func (d *disk) expectedDirs(
	ctx context.Context, s *scan, named []wire.NodeID, remembered []contract.KnownCopy,
) map[postdata.Dir]wire.NodeID {
	expected := make(map[postdata.Dir]wire.NodeID)
	for _, c := range remembered {
		if dir, err := (postdata.Roots{d.Path}).Dir(c.Dir); err == nil && !d.isOnOtherDisk(dir) {
			expected[dir] = c.Node
		}
		if !wire.IsZero(c.Node) {
			named = append(named, c.Node)
		}
	}
	slices.SortFunc(named, wire.Compare)
	for _, id := range slices.Compact(named) {
		dir, err := d.entryOf(ctx, id)
		if errclass.Of(err) == errclass.IO { // without its path, the node would take the data for deleted
			dir, err = postdata.Roots{d.Path}.Dir(filepath.Join(d.Path, id.String()))
		}
		if err != nil {
			s.bestOf[id] = &finding{node: id, flaw: flawAt(filepath.Join(d.Path, id.String()), err)}
			s.all[id.String()] = s.bestOf[id]
		} else if !d.isOnOtherDisk(dir) {
			expected[dir] = id
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for id, dir := range d.located {
		expected[dir] = id
	}
	return expected
}

// has reports whether a directory is below the disk's root. Imported data may be anywhere.
func (d *disk) has(dir postdata.Dir) bool {
	_, err := postdata.Roots{d.Path}.Dir(dir.String())
	return err == nil
}

// isOnOtherDisk reports whether a directory is on another disk of the worker, which finds it by itself.
func (d *disk) isOnOtherDisk(dir postdata.Dir) bool {
	path := dir.String()
	candidates := slices.DeleteFunc(d.otherDisks(), func(root string) bool { return !strings.HasPrefix(path, root) })
	nearest, err := append(postdata.Roots{d.Path}, candidates...).Dir(path)
	here, _ := postdata.Roots{d.Path}.Dir(path)
	return err == nil && nearest != here
}

// inspect reads a directory. Damage that hides whose data it has is blamed on the identity that is expected there.
func (d *disk) inspect(ctx context.Context, dir postdata.Dir, expected wire.NodeID) *finding {
	var f finding
	// Corrupt files of one identity must not restart the worker of all.
	err := actor.Safely(func() (err error) {
		f, err = diskwatch.Run(ctx, dir.String(), d.timeout, func(context.Context) (finding, error) {
			found, err := d.inspectNow(dir)
			return found, withOwner(dir, err)
		})
		return err
	})
	if err != nil {
		f = finding{node: cmp.Or(expected, f.node), flaw: err, labels: f.labels}
	}
	f.dir = dir
	f.flaw = flawAt(dir.String(), f.flaw)
	return &f
}

// inspectNow is the part of inspect that may hang.
func (d *disk) inspectNow(dir postdata.Dir) (finding, error) {
	// A worker may have been killed during a verification. Files that another process still hides must not look absent.
	hiddenErr := postdata.PutBack(dir)
	// List the files before reading them, so that a change during the reading shows in the next scan.
	files, listErr := d.listFiles(dir)
	f, err := d.describe(dir)
	f.labels = files
	if f.data == nil {
		return f, err
	}
	if !d.has(dir) {
		_ = postdata.MarkInUse(dir) // nobody can reset data that this fails to mark, except its owner
	}
	if errors.Is(hiddenErr, syscall.EROFS) { // the files stay hidden, but their labels are known, and can be compared
		f.flaw, hiddenErr = fmt.Errorf("its label files are still hidden: %w", syscall.EROFS), nil
	}
	return f, cmp.Or(err, hiddenErr, listErr)
}

// lowerDirectories stands for the file systems below an overlay, whose names it does not tell.
const lowerDirectories = "overlay"

// listFiles describes the label files of a directory for the inventory.
func (d *disk) listFiles(dir postdata.Dir) (contract.LabelFiles, error) {
	files, err := postdata.ListFiles(dir)
	described := contract.LabelFiles{Bytes: files.Bytes, Extent: files.Extent, Stamp: files.Stamp, Origin: files.Origin}
	if err != nil {
		return described, err
	}
	defer diskwatch.Call(d.Path)()
	if hostos.IsOverlay(dir.String()) {
		described.Borrowed = []string{lowerDirectories}
	}
	own, err := hostos.FileSystem(d.Path)
	for _, fileSystem := range files.FileSystems {
		if fileSystem != own && len(described.Borrowed) < contract.MaxBorrowed {
			described.Borrowed = append(described.Borrowed, fileSystem)
		}
	}
	return described, err
}

// describe returns the finding for a directory, which is zero if the directory is empty or gone.
func (d *disk) describe(dir postdata.Dir) (finding, error) {
	data, m, flaw, err := d.readData(dir)
	if errors.Is(err, postdata.ErrMetadataMissing) && d.has(dir) {
		if labels, readErr := postdata.HasLabels(dir); readErr == nil && !labels {
			return finding{}, nil
		}
	}
	f := finding{node: data.Node, data: &data, flaw: flaw}
	if err != nil {
		return f, err
	}
	layout, err := m.Layout()
	f.files = layout.Files
	needsMoreLabels := flaw != nil || data.Growing > 0
	if err == nil && needsMoreLabels {
		f.missing, err = missingBytes(dir, *m, data.Growing)
	}
	if err == nil {
		err = postdata.CheckReadable(dir)
	}
	if err == nil {
		f.device, err = deviceOf(dir.String())
	}
	if errors.Is(err, fs.ErrNotExist) {
		return finding{}, nil
	}
	return f, err
}

// missingBytes returns how much must still be written until data has its size, or the size to which it grows.
func missingBytes(dir postdata.Dir, meta post.Metadata, growingTo uint32) (uint64, error) {
	meta.NumUnits = max(meta.NumUnits, growingTo)
	stored, err := postdata.Measure(dir, &meta)
	return (stored.Layout.Labels - stored.Labels) * post.LabelSize, err
}

// flawAt adds the directory to an error that does not name it.
func flawAt(dir string, err error) error {
	if err == nil || errors.Is(err, diskwatch.ErrHung) {
		return err
	}
	return fmt.Errorf("%s: %w", dir, err)
}
