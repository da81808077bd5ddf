package postdata

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"syscall"

	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/pkg/post"
)

// hiddenSuffix ends the name of a hidden label file. The name is all the record that PutBack needs.
const hiddenSuffix = ".hidden"

func hiddenName(k uint64) string { return FileName(k) + hiddenSuffix }

// listWithHidden returns the label files in numeric order, whichever of their two names they have.
func (f *folder) listWithHidden() ([]labelFile, error) {
	visible, err := f.list()
	if err != nil {
		return nil, err
	}
	hidden, err := f.listNamed(hiddenName)
	all := slices.Concat(visible, hidden)
	slices.SortFunc(all, func(a, b labelFile) int { return cmp.Compare(a.number, b.number) })
	return all, err
}

// Hidden is a directory whose label files have other names, so that no path leads to them. It is locked until Close.
type Hidden struct {
	folder *folder
	unlock func()
	meta   *post.Metadata
	layout post.Layout
}

// Hide renames all label files of a directory. After an error, they have their own names.
func Hide(dir Dir) (_ *Hidden, err error) {
	h := new(Hidden)
	if h.folder, err = dir.open(); err != nil {
		return nil, err
	}
	if h.unlock, err = h.folder.lock(); err != nil {
		h.folder.close()
		return nil, err
	}
	if err := h.hide(); err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return h, nil
}

func (h *Hidden) hide() (err error) {
	if err := h.folder.putBack(); err != nil { // an earlier attempt may have been killed
		return err
	}
	if h.meta, h.layout, err = h.folder.metadataAndLayout(); err != nil {
		return err
	}
	files, err := h.folder.list()
	if err != nil {
		return err
	}
	for _, file := range files {
		if err := h.folder.renameNew(file.name, hiddenName(file.number)); err != nil {
			return err
		}
	}
	return nil
}

// Metadata returns what the labels belong to.
func (h *Hidden) Metadata() *post.Metadata { return h.meta }

// Sum returns the checksums of all labels that the directory can vouch for. It leaves out the parts that cannot be
// read. It also leaves out a file with one of the suspect labels, if that label is wrong.
func (h *Hidden) Sum(ctx context.Context, cfg ChecksumConfig) (Checksums, error) {
	return newSummer(h.folder, h.meta, h.layout, hiddenName, &cfg).sumAllReadable(ctx)
}

// SumReadable is Hidden.Sum for a directory whose files cannot be renamed. It also reads those that were hidden when
// the disk turned read-only.
func SumReadable(ctx context.Context, dir Dir, cfg ChecksumConfig) (Checksums, error) {
	f, err := dir.open()
	if err != nil {
		return Checksums{}, err
	}
	defer f.close()
	meta, layout, err := f.metadataAndLayout()
	if err != nil {
		return Checksums{}, err
	}
	hidden, err := f.listNamed(hiddenName)
	if err != nil {
		return Checksums{}, err
	}
	names := make(map[uint64]string)
	for _, file := range hidden {
		names[file.number] = file.name
	}
	nameOf := func(k uint64) string { return cmp.Or(names[k], FileName(k)) }
	return newSummer(f, meta, layout, nameOf, &cfg).sumAllReadable(ctx)
}

func (s *summer) sumAllReadable(ctx context.Context) (sums Checksums, _ error) {
	files, err := s.folder.listNamed(s.nameOf)
	if err != nil {
		return sums, err
	}
	sums.Files = identify(files)
	s.cfg.Listed(s.rangesOf(files))
	for _, file := range files {
		err := s.checkIfSuspect(ctx, file)
		if _, damaged := errors.AsType[*DamageError](err); damaged {
			continue
		}
		if err != nil {
			return sums, err
		}
		whole := s.rangeOf(file)
		ranges, err := s.sumReadable(ctx, whole.Offset, whole.Length)
		if err != nil {
			return sums, err
		}
		sums.Ranges = append(sums.Ranges, ranges...)
	}
	return sums, nil
}

func (s *summer) rangeOf(file labelFile) Range {
	return Range{Offset: file.number * s.fileSize, Length: file.size - file.size%post.LabelSize}
}

// rangesOf returns the ranges of the files that have labels.
func (s *summer) rangesOf(files []labelFile) (ranges []Range) {
	for _, file := range files {
		if whole := s.rangeOf(file); whole.Length > 0 {
			ranges = append(ranges, whole)
		}
	}
	return ranges
}

// sumReadable returns a range as a whole, or else the parts of it that have no bad sectors.
func (s *summer) sumReadable(ctx context.Context, offset, length uint64) ([]Range, error) {
	whole, err := s.sum(ctx, offset, length)
	switch {
	case length == 0:
		return nil, nil
	case !errors.Is(err, ErrBadSectors):
		return []Range{whole}, err
	case length <= maxUnsynced:
		return nil, nil
	}
	half := (length/maxUnsynced + 1) / 2 * maxUnsynced
	first, err := s.sumReadable(ctx, offset, half)
	if err != nil {
		return nil, err
	}
	second, err := s.sumReadable(ctx, offset+half, length-half)
	return append(first, second...), err
}

// Delete deletes the hidden files, and then the metadata. If they have more bytes than deletable, it fails with
// ErrUnconfirmed and deletes nothing.
func (h *Hidden) Delete(deletable uint64) error {
	files, err := h.folder.listNamed(hiddenName)
	if err != nil {
		return err
	}
	if err := h.folder.deleteFiles(files, post.Layout{}, deletable, nil); err != nil {
		return err
	}
	// A label file that has appeared meanwhile was not compared, and needs its metadata.
	if labels, err := h.folder.countLabels(); err != nil || labels > 0 {
		return err
	}
	return h.folder.removeMetadata()
}

// Close puts back the files that still exist.
func (h *Hidden) Close() error {
	defer h.folder.close()
	defer h.unlock()
	return h.folder.putBack()
}

// PutBack gives hidden files their names again, after a process has ended without Close. It fails with ErrLocked while
// a running process hides them.
func PutBack(dir Dir) error {
	f, err := dir.open()
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer f.close()
	if hidden, err := f.listNamed(hiddenName); err != nil || len(hidden) == 0 {
		return err
	}
	unlock, err := f.lock()
	if err != nil {
		return err
	}
	defer unlock()
	return f.putBack()
}

func (f *folder) putBack() error {
	hidden, err := f.listNamed(hiddenName)
	if err != nil || len(hidden) == 0 {
		return err
	}
	for _, file := range hidden {
		err = errors.Join(err, f.renameNew(file.name, FileName(file.number)))
	}
	defer f.watchCall()()
	return errors.Join(err, hostos.SyncDir(f.root))
}

// renameNew renames a file, and replaces no other file. The caller has locked the directory.
func (f *folder) renameNew(from, to string) error {
	defer f.watchCall()()
	if _, err := f.root.Lstat(to); err == nil {
		return fmt.Errorf("%w: %s has both %s and %s; move one of them away", ErrRefused, f.path, from, to)
	}
	err := f.root.Rename(from, to)
	if errors.Is(err, syscall.EBUSY) {
		return fmt.Errorf("%w: another file is mounted on %s%c%s; unmount it",
			ErrRefused, f.path, os.PathSeparator, from)
	}
	return err
}
