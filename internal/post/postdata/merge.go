package postdata

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/smeshery/smeshery/pkg/post"
)

// Merge adds the label files of another directory, which another machine made for the same data, and
// its VRF nonce if that is better. A part of each file's labels is checked first, as by Check. Files
// that are complete already stay. It returns the number of files that it added. After an interruption
// it can be repeated.
func Merge(ctx context.Context, into, from Dir, cfg CheckConfig) (added int, err error) {
	source, err := from.open()
	if err != nil {
		return 0, fmt.Errorf("merge: %w", err)
	}
	defer source.close()
	theirs, layout, err := source.metadataAndLayout()
	if err != nil {
		return 0, err
	}
	// A wrong nonce must not spread to the target, but the labels are still of use.
	if CheckNonce(theirs, cfg.Scrypt) != nil {
		theirs.Nonce = nil
		theirs.NonceValue = nil
	}
	target, err := into.open()
	if err != nil {
		return 0, fmt.Errorf("merge: %w", err)
	}
	defer target.close()
	unlock, err := target.lock()
	if err != nil {
		return 0, err
	}
	defer unlock()
	if err := target.adopt(theirs, func() error { return Belongs(into, theirs, cfg.Scrypt) }); err != nil {
		return 0, err
	}
	files, err := source.list()
	if err != nil {
		return 0, err
	}
	for _, file := range target.filesToMerge(files, layout) {
		cfg.From = &file.number
		cfg.To = &file.number
		if err := Check(ctx, from, cfg); err != nil {
			return added, err
		}
		good, err := target.reusableLabels(ctx, theirs, layout, cfg.Scrypt, file.number)
		if err != nil {
			return added, err
		}
		if err := target.copy(ctx, source, file.name, int64(good*post.LabelSize)); err != nil {
			return added, fmt.Errorf("copy %s: %w", file.name, err)
		}
		added++
	}
	return added, nil
}

// filesToMerge returns the files of another directory that are complete there, but not here.
func (f *folder) filesToMerge(theirs []labelFile, layout post.Layout) (files []labelFile) {
	for _, file := range theirs {
		size := layout.InFile(file.number) * post.LabelSize
		ours, err := f.stat(file.name)
		completeHere := err == nil && uint64(ours.Size()) == size
		if file.size == size && !completeHere {
			files = append(files, file)
		}
	}
	return files
}

// adopt stores the metadata of a directory with other parts of the same data, with the better nonce, if
// the labels that are here belong to it.
func (f *folder) adopt(theirs *post.Metadata, belong func() error) error {
	ours, err := f.metadata()
	if errors.Is(err, ErrMetadataMissing) {
		ours = theirs
		err = nil
	}
	if err != nil {
		return err
	}
	if err := sameData(ours, theirs); err != nil {
		return err
	}
	if err := belong(); err != nil {
		return fmt.Errorf("%s: %w; move that file away, or run post repair", f.path, err)
	}
	if theirs.Nonce != nil && isBetterNonce(theirs.NonceValue, ours.NonceValue) {
		ours.Nonce = theirs.Nonce
		ours.NonceValue = theirs.NonceValue
	}
	return f.saveMetadata(ours)
}

// reusableLabels returns how many labels of file k stay. It fails if the file may have labels of other data.
func (f *folder) reusableLabels(
	ctx context.Context, m *post.Metadata, layout post.Layout, cost post.Scrypt, k uint64,
) (uint64, error) {
	c := newFileCheck(m, layout, k)
	info, err := f.stat(c.name)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	if c.labeler, err = post.NewLabeler(cost); err != nil {
		return 0, err
	}
	labels := uint64(info.Size()) / post.LabelSize
	if err := c.checkOverwritable(f, layout, k, labels); err != nil {
		return 0, err
	}
	part, err := f.open(c.name)
	if err != nil {
		return 0, err
	}
	defer f.closeFile(part)
	return c.countUntornLabels(ctx, f, part, min(labels, layout.InFile(k)))
}

// copy copies a label file from an offset on.
func (f *folder) copy(ctx context.Context, source *folder, name string, offset int64) (err error) {
	in, err := source.open(name)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }()
	out, err := f.openLabels(name)
	if err != nil {
		return diskError(err)
	}
	defer func() { err = errors.Join(err, diskError(out.Close())) }()
	_, e1 := in.Seek(offset, io.SeekStart)
	_, e2 := out.Seek(offset, io.SeekStart)
	if err := errors.Join(checkNoHardLinks(out), e1, e2); err != nil {
		return err
	}
	for {
		if ctx.Err() != nil {
			return canceled(ctx)
		}
		if _, err := io.CopyN(out, in, 16<<20); errors.Is(err, io.EOF) {
			return diskError(out.Sync())
		} else if err != nil {
			return diskError(err)
		}
	}
}
