package postdata

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/smeshery/smeshery/pkg/post"
)

// LoadMetadata reads the metadata file. It fails with ErrMetadataMissing if there is
// none and with post.ErrMetadata if it is invalid.
func LoadMetadata(dir Dir) (*post.Metadata, error) {
	f, err := dir.open()
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w in %s: there is no such directory", ErrMetadataMissing, dir)
	}
	if err != nil {
		return nil, fmt.Errorf("read metadata: %w", err)
	}
	defer f.close()
	return f.metadata()
}

// Reset deletes all label files, the metadata, and the work of a proof or a growth, nothing else (spec 02 §5.9). If one
// is a link or belongs to another user, it fails with ErrRefused and deletes nothing; likewise with ErrUnconfirmed if
// the labels have more bytes than deletable.
func Reset(dir Dir, deletable uint64) error {
	f, err := dir.open()
	if err != nil {
		return err
	}
	defer f.close()
	unlock, err := f.lock()
	if err != nil {
		return err
	}
	defer unlock()
	for _, name := range []string{post.MetadataFile, provingFile, resizeFile} {
		if _, err := f.stat(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("reset: %w", err)
		}
	}
	if err := f.putBack(); err != nil { // labels that a killed worker has left hidden also need the confirmation
		return fmt.Errorf("reset: %w", err)
	}
	if err := f.deleteLabels(post.Layout{}, deletable, nil); err != nil {
		return fmt.Errorf("reset: %w", err)
	}
	if err := f.removeMetadata(); err != nil {
		return fmt.Errorf("reset: %w", err)
	}
	return nil
}

// removeMetadata deletes all files of PoST data but the labels.
func (f *folder) removeMetadata() error {
	for _, name := range []string{post.MetadataFile, nodeFile} {
		if err := f.remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return errors.Join(f.removeWork(), f.removeResizeMetadata())
}
