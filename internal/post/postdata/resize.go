package postdata

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/pkg/post"
)

// resizeFile exists while the size of data changes, and has the metadata of the larger size. Labels up to that size are
// no surplus. So the metadata describes data that can be proved at every moment of a change, and after a crash.
const resizeFile = "postdata_resize.json"

// Growing returns the larger size for which a directory has labels beyond its described size; 0 if there is none.
func Growing(dir Dir, m *post.Metadata) uint32 {
	f, err := dir.open()
	if err != nil {
		return 0
	}
	defer f.close()
	if larger := f.larger(m); larger != nil {
		return larger.NumUnits
	}
	return 0
}

// larger returns the content of resizeFile if it describes more units of the same data; otherwise nil.
func (f *folder) larger(m *post.Metadata) *post.Metadata {
	raw, err := f.read(resizeFile)
	if err != nil {
		return nil
	}
	larger, err := post.ParseMetadata(raw)
	isGrowth := err == nil && larger.NumUnits > m.NumUnits && mismatch(larger, m) == nil
	if !isGrowth {
		return nil
	}
	return larger
}

// limit returns the layout that the files of a directory must not exceed.
func (f *folder) limit(layout post.Layout) post.Layout {
	m, err := f.metadata()
	if err != nil {
		return layout
	}
	if stored, _ := m.Layout(); stored != layout { // the caller asks about other data
		return layout
	}
	if larger := f.larger(m); larger != nil {
		if wider, err := larger.Layout(); err == nil {
			return wider
		}
	}
	return layout
}

func (f *folder) saveLarger(m *post.Metadata) error {
	defer f.call()()
	if err := atomicfile.ReplaceIn(f.root, resizeFile, m.Encode(), fileMode); err != nil {
		return fmt.Errorf("save %s in %s: %w", resizeFile, f.path, diskError(err))
	}
	return nil
}

func (f *folder) removeLarger() error {
	if err := f.remove(resizeFile); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Grow computes the labels and the VRF nonce that existing data lacks for more units. It does not change the metadata,
// and proofs may run meanwhile. A repeat resumes. Afterwards SetUnits makes the labels count.
func Grow(ctx context.Context, opts Options) error {
	s, err := newSession(opts)
	if err != nil {
		return err
	}
	if s.folder, err = opts.Dir.open(); err != nil {
		return err
	}
	defer s.folder.close()
	if err := s.folder.changeable(); err != nil {
		return err
	}
	unshare, err := s.folder.share()
	if err != nil {
		return err
	}
	defer unshare()
	unlock, err := s.folder.tryLockMetadata() // against a second Grow
	if err != nil {
		return lockError(s.folder.path, err)
	}
	defer unlock()
	s.growing = true
	if err := s.beginGrowth(); err != nil {
		return err
	}
	return s.fill(ctx, 0, s.layout.Files-1)
}

// beginGrowth stores the metadata of the new size. It keeps the best known nonce only if that is still valid, because
// the difficulty falls with the number of labels (spec 02 §2.3).
func (s *Session) beginGrowth() error {
	old, layout, err := s.folder.described()
	if err != nil {
		return err
	}
	if err := errors.Join(mismatch(&s.meta, old), s.folder.surplus(layout)); err != nil {
		return err
	}
	for _, known := range []*post.Metadata{old, s.folder.larger(old)} {
		if known == nil || known.Nonce == nil {
			continue
		}
		with := s.meta
		with.Nonce = known.Nonce
		label, err := s.reference(*known.Nonce)
		if err != nil {
			return err
		}
		if CheckNonce(&with, s.opts.Params.Scrypt) == nil && better(label[:post.LabelSize], s.meta.NonceValue) {
			s.meta.Nonce = known.Nonce
			s.meta.NonceValue = label[:post.LabelSize]
		}
	}
	if err := s.folder.deleteLabels(s.layout, s.opts.Deletable, nil); err != nil { // a larger Grow has left them
		return err
	}
	return s.save()
}

// SetUnits changes the size in the metadata, and deletes all labels beyond it. A larger size requires a complete Grow.
// It fails with ErrLocked while the data is read for a proof, and with ErrUnconfirmed if more bytes than deletable
// would go.
func SetUnits(dir Dir, units uint32, deletable uint64) error {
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
	next, larger, err := f.prepareUnits(units)
	if err != nil {
		return err
	}
	layout, err := next.Layout()
	if err != nil {
		return err
	}
	err = f.deleteLabels(layout, deletable, func() error {
		if err := errors.Join(f.saveLarger(larger), f.removeWork()); err != nil { // saved proofs are void now
			return err
		}
		return f.saveMetadata(next)
	})
	if err != nil {
		return err
	}
	return f.removeLarger()
}

// prepareUnits returns the metadata for a size, and the metadata that covers all labels until then. A nonce stays
// valid for smaller sizes (spec 02 §5.7).
func (f *folder) prepareUnits(units uint32) (next, larger *post.Metadata, _ error) {
	m, layout, err := f.described()
	if err != nil {
		return nil, nil, err
	}
	if err := f.surplus(layout); err != nil {
		return nil, nil, err
	}
	larger = cmp.Or(f.larger(m), new(*m))
	if units <= m.NumUnits {
		m.NumUnits = units
		return m, larger, nil
	}
	if larger.NumUnits != units || larger.Nonce == nil {
		return nil, nil, &MismatchError{Param: "NumUnits", Have: fmt.Sprint(m.NumUnits), Expected: fmt.Sprint(units)}
	}
	if layout, err = larger.Layout(); err == nil {
		err = f.checkSizes(layout)
	}
	return larger, larger, err
}
