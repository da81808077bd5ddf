package postdata

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/smeshery/smeshery/pkg/post"
)

// Excess describes the labels that a smaller layout has no place for.
type Excess struct {
	// Files are the names of the files to delete or to shorten, in their order.
	Files []string
	Bytes uint64
}

// Beyond returns what a run with the layout would delete; with the zero layout, what Reset would. It fails
// with ErrLocked if the directory is in use, so that an operator is not asked in vain.
func Beyond(dir Dir, layout post.Layout) (Excess, error) {
	f, err := dir.open()
	if err != nil {
		return Excess{}, err
	}
	defer f.close()
	unlock, err := f.lock()
	if err != nil {
		return Excess{}, err
	}
	defer unlock()
	if err := f.putBack(); err != nil { // as Reset does
		return Excess{}, err
	}
	files, err := f.list()
	return excess(files, layout), err
}

func excess(files []labelFile, layout post.Layout) (e Excess) {
	for _, file := range files {
		if size := keptSize(file, layout); file.size > size {
			e.Files = append(e.Files, file.name)
			e.Bytes += file.size - size
		}
	}
	return e
}

// keptSize returns how many bytes of a file a layout has a place for.
func keptSize(file labelFile, layout post.Layout) uint64 {
	if file.number >= layout.Files {
		return 0
	}
	return layout.InFile(file.number) * post.LabelSize
}

// listIfDeletionConfirmed returns the label files, or ErrUnconfirmed if they have more than some bytes beyond a layout.
func (f *folder) listIfDeletionConfirmed(layout post.Layout, bytes uint64) ([]labelFile, error) {
	files, err := f.list()
	return files, cmp.Or(f.checkDeletionConfirmed(files, layout, bytes), err)
}

func (f *folder) checkDeletionConfirmed(files []labelFile, layout post.Layout, bytes uint64) error {
	if e := excess(files, layout); e.Bytes > bytes {
		return fmt.Errorf("%w: %d bytes would be deleted in %s, starting at %s, but only %d are confirmed",
			ErrUnconfirmed, e.Bytes, f.path, e.Files[0], bytes)
	}
	return nil
}

// deleteLabels is deleteFiles for all label files.
func (f *folder) deleteLabels(layout post.Layout, confirmed uint64, prepare func() error) error {
	files, err := f.list()
	if err != nil {
		return err
	}
	return f.deleteFiles(files, layout, confirmed, prepare)
}

// deleteFiles is the only function that deletes labels: those beyond a layout. If the files have more of them than the
// confirmed bytes, it fails with ErrUnconfirmed and changes nothing. Otherwise it calls prepare first, if that is set.
func (f *folder) deleteFiles(files []labelFile, layout post.Layout, confirmed uint64, prepare func() error) error {
	err := f.checkDeletionConfirmed(files, layout, confirmed)
	if err != nil {
		return err
	}
	if prepare != nil {
		if err := prepare(); err != nil {
			return err
		}
	}
	for _, file := range slices.Backward(files) {
		switch size := keptSize(file, layout); {
		case size == 0:
			err = f.remove(file.name)
		case file.size > size:
			err = f.truncate(file.name, size)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (f *folder) truncate(name string, size uint64) error {
	file, err := f.openFile(name, os.O_RDWR)
	if err != nil {
		return err
	}
	defer f.closeFile(file)
	defer f.watchCall()()
	if err := checkNoHardLinks(file); err != nil {
		return err
	}
	return errors.Join(file.Truncate(int64(size)), file.Sync())
}
