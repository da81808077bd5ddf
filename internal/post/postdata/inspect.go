package postdata

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/pkg/post"
)

// ErrNonceMissing means that all labels are on disk, but the metadata has no VRF nonce.
var ErrNonceMissing = errors.New("postdata: metadata has no VRF nonce")

// Inspect returns an error if a directory cannot be used for proving: a label file is
// missing, too short, too long or not described by the metadata, or the VRF nonce is
// missing. It reads sizes only; Belongs compares labels.
func Inspect(dir Dir, m *post.Metadata) error {
	layout, err := m.Layout()
	if err != nil {
		return err
	}
	f, err := dir.open()
	if err != nil {
		return err
	}
	defer f.close()
	if err := f.checkNoSurplus(layout); err != nil {
		return err
	}
	if err := f.checkSizes(layout); err != nil {
		return err
	}
	if m.Nonce == nil {
		return ErrNonceMissing
	}
	return nil
}

// CheckReadable fails if the process may not read a label file. Otherwise only the next proof would show that.
func CheckReadable(dir Dir) error {
	f, err := dir.open()
	if err != nil {
		return err
	}
	defer f.close()
	files, err := f.list()
	for _, file := range files {
		const ownerReads = 0o400
		inode, _ := hostos.InodeOf(file.info)
		if int(inode.UID) == os.Geteuid() && file.info.Mode()&ownerReads != 0 {
			continue
		}
		opened, err := f.open(file.name)
		if errors.Is(err, fs.ErrPermission) {
			return err
		}
		if err == nil {
			f.closeFile(opened)
		}
	}
	return err
}

// Surplus fails if there are labels that the metadata does not describe. A run deletes
// them: this is right after the operator reduced the units, but it destroys data if the
// metadata belongs to another directory.
func Surplus(dir Dir, m *post.Metadata) error {
	layout, err := m.Layout()
	if err != nil {
		return err
	}
	f, err := dir.open()
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer f.close()
	return f.checkNoSurplus(layout)
}

// checkNoSurplus fails if a file is longer than both the layout and an unfinished Grow explain.
func (f *folder) checkNoSurplus(layout post.Layout) error {
	files, err := f.list()
	if err != nil {
		return err
	}
	limit := sync.OnceValue(func() post.Layout { return f.largestAllowedLayout(layout) })
	for _, file := range files {
		want := layout.InFile(file.number) * post.LabelSize
		if file.size > want && file.size > limit().InFile(file.number)*post.LabelSize {
			return &AlteredError{
				File: file.name, Offset: want, Reason: fmt.Sprintf("size is %d, but %s describes %d",
					file.size, post.MetadataFile, want),
			}
		}
	}
	return nil
}

// checkSizes fails unless each file of the layout exists and has its size. During a Grow it may be longer.
func (f *folder) checkSizes(layout post.Layout) error {
	files, err := f.list()
	if err != nil {
		return err
	}
	for k := range layout.Files {
		want := layout.InFile(k) * post.LabelSize
		if k >= uint64(len(files)) || files[k].number != k {
			return &AlteredError{File: FileName(k), Reason: "is missing", WholeFile: true}
		}
		tooLong := files[k].size > want && files[k].size > f.largestAllowedLayout(layout).InFile(k)*post.LabelSize
		if files[k].size < want || tooLong {
			return &AlteredError{
				File: files[k].name, Offset: min(files[k].size, want),
				Reason: fmt.Sprintf("has %d bytes instead of %d", files[k].size, want), WholeFile: true,
			}
		}
	}
	return nil
}

// Belongs recomputes the first and the last label of up to 16 label files, and fails
// with an *AlteredError if they do not match the metadata's identity, commitment and
// file size. Unfinished data may have files that a power cut has torn.
func Belongs(dir Dir, m *post.Metadata, cost post.Scrypt) error {
	layout, err := m.Layout()
	if err != nil {
		return err
	}
	labeler, err := post.NewLabeler(cost)
	if err != nil {
		return err
	}
	f, err := dir.open()
	if err != nil {
		return err
	}
	defer f.close()
	files, err := f.list()
	if err != nil {
		return err
	}
	for i, file := range files {
		labels := min(file.size/post.LabelSize, layout.InFile(file.number))
		sampled := len(files) <= 16 || i%(len(files)/8) == 0
		if labels == 0 || !sampled {
			continue
		}
		c := fileCheck{
			name: file.name, first: layout.FirstOf(file.number), commitment: post.Commitment(m.NodeID, m.CommitmentATX),
			labeler: labeler,
		}
		err := c.run(context.Background(), f, []uint64{0, labels - 1})
		// In unfinished data, a wrong label is acceptable if the next run may overwrite it.
		if err != nil && f.isUnfinished(m, layout) {
			err = c.checkOverwritable(f, layout, file.number, labels)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (f *folder) isUnfinished(m *post.Metadata, layout post.Layout) bool {
	return m.Nonce == nil || f.checkSizes(layout) != nil
}

// Restore writes the metadata file of a directory with labels again, and searches the
// VRF nonce, which takes a pass over the data. The options must be those with which the
// labels were created; otherwise it fails with an *AlteredError and writes nothing.
func Restore(ctx context.Context, opts Options) (*post.Metadata, error) {
	if err := opts.validate(); err != nil {
		return nil, err
	}
	m := &post.Metadata{
		NodeID: opts.NodeID, CommitmentATX: opts.CommitmentATX, LabelsPerUnit: opts.Params.LabelsPerUnit,
		NumUnits: opts.NumUnits, MaxFileSize: opts.MaxFileSize,
	}
	if err := errors.Join(Surplus(opts.Dir, m), Belongs(opts.Dir, m, opts.Params.Scrypt)); err != nil {
		return nil, fmt.Errorf("the labels in %s were not made with these parameters: %w", opts.Dir, err)
	}
	if err := restore(opts.Dir, m); err != nil {
		return nil, err
	}
	found, err := SearchNonce(ctx, opts.Dir, nil, nil)
	// Belongs has accepted the options, so this *AlteredError only means that a write was interrupted.
	fileEndsInsideLabel := errors.As(err, new(*AlteredError))
	if errors.Is(err, ErrNonceNotFound) || fileEndsInsideLabel {
		return LoadMetadata(opts.Dir) // the next Session.Run completes the labels, and finds a nonce
	}
	return found, err
}

func restore(dir Dir, m *post.Metadata) error {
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
	return f.saveMetadata(m)
}

// HasLabels reports whether the directory exists and has a label.
func HasLabels(dir Dir) (bool, error) {
	f, err := dir.open()
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	defer f.close()
	labels, err := f.countLabels()
	return labels > 0, err
}

// Unreadable reports whether the metadata file is missing or invalid, so that Restore
// may write it again.
func Unreadable(dir Dir) bool {
	_, err := LoadMetadata(dir)
	return errors.Is(err, ErrMetadataMissing) || errors.Is(err, post.ErrMetadata)
}

// Incomplete returns the number of label files with missing labels, and the name of the first.
func Incomplete(dir Dir, layout post.Layout) (missing uint64, first string) {
	f, err := dir.open()
	if err != nil {
		return layout.Files, FileName(0)
	}
	defer f.close()
	for k := range layout.Files {
		info, err := f.stat(FileName(k))
		if err != nil || uint64(info.Size()) < layout.InFile(k)*post.LabelSize {
			missing++
			if missing == 1 {
				first = FileName(k)
			}
		}
	}
	return missing, first
}
