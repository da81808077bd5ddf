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
	if larger := f.loadResizeMetadata(m); larger != nil {
		return larger.NumUnits
	}
	return 0
}

// loadResizeMetadata returns the content of resizeFile if it describes more units of the same data; otherwise nil.
func (f *folder) loadResizeMetadata(m *post.Metadata) *post.Metadata {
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

// largestAllowedLayout returns the layout of the larger size during a change of size, and otherwise the given one.
func (f *folder) largestAllowedLayout(layout post.Layout) post.Layout {
	m, err := f.metadata()
	if err != nil {
		return layout
	}
	if stored, _ := m.Layout(); stored != layout { // the caller asks about other data
		return layout
	}
	if larger := f.loadResizeMetadata(m); larger != nil {
		if wider, err := larger.Layout(); err == nil {
			return wider
		}
	}
	return layout
}

func (f *folder) saveResizeMetadata(m *post.Metadata) error {
	defer f.watchCall()()
	if err := atomicfile.ReplaceIn(f.root, resizeFile, m.Encode(), fileMode); err != nil {
		return fmt.Errorf("save %s in %s: %w", resizeFile, f.path, diskError(err))
	}
	return nil
}

func (f *folder) removeResizeMetadata() error {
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
	if err := s.folder.checkChangeable(); err != nil {
		return err
	}
	unshare, err := s.folder.lockShared()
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
	old, layout, err := s.folder.metadataAndLayout()
	if err != nil {
		return err
	}
	if err := errors.Join(mismatch(&s.meta, old), s.folder.checkNoSurplus(layout)); err != nil {
		return err
	}
	for _, known := range []*post.Metadata{old, s.folder.loadResizeMetadata(old)} {
		if known == nil || known.Nonce == nil {
			continue
		}
		candidate := s.meta
		candidate.Nonce = known.Nonce
		label, err := s.referenceLabel(*known.Nonce)
		if err != nil {
			return err
		}
		if CheckNonce(&candidate, s.opts.Params.Scrypt) == nil &&
			isBetterNonce(label[:post.LabelSize], s.meta.NonceValue) {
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
		if err := errors.Join(f.saveResizeMetadata(larger), f.removeWork()); err != nil { // saved proofs are void now
			return err
		}
		return f.saveMetadata(next)
	})
	if err != nil {
		return err
	}
	return f.removeResizeMetadata()
}

// prepareUnits returns two versions of the metadata for a change of size. next describes the new size. larger describes
// all labels that are on disk now: the caller keeps it in resizeFile while it deletes, so that after a crash the
// remaining labels do not count as surplus.
func (f *folder) prepareUnits(units uint32) (next, larger *post.Metadata, _ error) {
	m, layout, err := f.metadataAndLayout()
	if err != nil {
		return nil, nil, err
	}
	if err := f.checkNoSurplus(layout); err != nil {
		return nil, nil, err
	}
	larger = cmp.Or(f.loadResizeMetadata(m), new(*m))
	// Shrinking needs no new nonce, because a nonce stays valid for smaller sizes (spec 02 §5.7).
	if units <= m.NumUnits {
		m.NumUnits = units
		return m, larger, nil
	}
	// Growing requires that Grow has finished for exactly this size.
	if larger.NumUnits != units || larger.Nonce == nil {
		return nil, nil, &MismatchError{Param: "NumUnits", Have: fmt.Sprint(m.NumUnits), Expected: fmt.Sprint(units)}
	}
	if layout, err = larger.Layout(); err == nil {
		err = f.checkSizes(layout)
	}
	return larger, larger, err
}
