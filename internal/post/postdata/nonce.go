package postdata

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"syscall"

	"github.com/smeshery/smeshery/pkg/post"
)

// searchBeyond searches a nonce past the end of the data, batch by batch, and can be
// resumed (spec 02 §5.5). A nonce found there is stored without its value.
func (s *Session) searchBeyond(ctx context.Context) error {
	if s.opts.Engine == nil {
		return ErrNoProvider
	}
	difficulty, err := post.VRFDifficulty(s.layout.Labels)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrConfig, err)
	}
	position := s.layout.Labels
	if s.meta.LastPosition != nil {
		position = max(position, *s.meta.LastPosition)
	}
	buf := make([]byte, s.opts.BatchSize*post.LabelSize)
	for ; ; position += s.opts.BatchSize {
		last := position
		s.meta.LastPosition = &last
		if ctx.Err() != nil {
			return errors.Join(ErrCanceled, s.save())
		}
		found, err := s.compute(ctx, position, buf, difficulty)
		if err != nil {
			return errors.Join(err, s.save())
		}
		if found.Found {
			s.meta.Nonce = &found.Nonce
			return s.save()
		}
	}
}

// SearchNonce finds the VRF nonce of a directory whose metadata does not have it, in
// the files from…to, inclusive; nil means the first and the last (spec 02 §5.8). It
// fails with ErrNonceNotFound if no label is below the difficulty.
func SearchNonce(ctx context.Context, dir Dir, from, to *uint64) (*post.Metadata, error) {
	folder, err := dir.open()
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w in %s", ErrMetadataMissing, dir)
	}
	if err != nil {
		return nil, err
	}
	defer folder.close()
	unlock, err := folder.lock()
	if err != nil {
		return nil, err
	}
	defer unlock()
	meta, err := folder.metadata()
	if err != nil {
		return nil, err
	}
	if err := folder.searchNonce(ctx, meta, from, to, func() error { return folder.saveMetadata(meta) }); err != nil {
		return nil, err
	}
	return meta, nil
}

// searchNonce sets the nonce of meta, and calls save after each file with a better one.
func (f *folder) searchNonce(ctx context.Context, meta *post.Metadata, from, to *uint64, save func() error) error {
	layout, err := meta.Layout()
	if err != nil {
		return err
	}
	difficulty, err := post.VRFDifficulty(layout.Labels)
	if err != nil {
		return err
	}
	files, err := f.list()
	if err != nil {
		return err
	}
	best := difficulty[:]
	found := false
	for _, file := range files {
		if !isBetween(file.number, from, to) {
			continue
		}
		nonce, value, err := f.search(ctx, file, best)
		if err != nil {
			return err
		}
		if value == nil {
			continue
		}
		nonce += layout.FirstOf(file.number)
		found = true
		best = value
		meta.Nonce = &nonce
		meta.NonceValue = value
		if err := save(); err != nil {
			return err
		}
	}
	if !found {
		return fmt.Errorf("%w in %s", ErrNonceNotFound, f.path)
	}
	return nil
}

// isBetween reports whether k is within inclusive bounds, of which nil is no bound.
func isBetween(k uint64, from, to *uint64) bool {
	if from != nil && k < *from {
		return false
	}
	return to == nil || k <= *to
}

// CheckNonce verifies the VRF nonce, if there is one. With a wrong one the first ATX is invalid.
func CheckNonce(m *post.Metadata, cost post.Scrypt) error {
	labeler, err := post.NewLabeler(cost)
	if err != nil || m.Nonce == nil {
		return err
	}
	err = labeler.CheckNonce(&post.NonceClaim{
		NodeID: m.NodeID, CommitmentATX: m.CommitmentATX, NumUnits: m.NumUnits,
		LabelsPerUnit: m.LabelsPerUnit, Nonce: *m.Nonce,
	})
	if err != nil {
		return fmt.Errorf("%s: %w; run post nonce", post.MetadataFile, err)
	}
	return nil
}

// DropWrongNonce removes a VRF nonce that does not verify from the metadata, so that a run finds another.
func DropWrongNonce(dir Dir, cost post.Scrypt) error {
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
	m, err := f.metadata()
	if err != nil || post.RuleOf(CheckNonce(m, cost)) != post.RuleVRFNonce {
		return err
	}
	m.Nonce = nil
	m.NonceValue = nil
	return f.saveMetadata(m)
}

// search returns the smallest label below best and its position in the file. A label of 16
// bytes that equals the first half of the difficulty is smaller. It skips what is unreadable: any label
// below the difficulty is a valid nonce.
func (f *folder) search(ctx context.Context, file labelFile, best []byte) (place uint64, value []byte, err error) {
	in, err := f.open(file.name)
	if err != nil {
		return 0, nil, err
	}
	defer func() { _ = in.Close() }()
	if rest := file.size % post.LabelSize; rest > 0 {
		return 0, nil, &AlteredError{File: file.name, Offset: file.size - rest, Reason: "ends inside a label"}
	}
	buffer := make([]byte, min(file.size, 1<<20))
	for at := uint64(0); at < file.size; at += uint64(len(buffer)) {
		if ctx.Err() != nil {
			return 0, nil, canceled(ctx)
		}
		size := min(file.size-at, uint64(len(buffer)))
		part, err := f.readUnlessDamaged(file.name, in, buffer[:size], at)
		if err != nil {
			return 0, nil, err
		}
		for i := 0; i < len(part); i += post.LabelSize {
			if label := part[i:][:post.LabelSize]; bytes.Compare(label, best) < 0 && !isBlank(label) {
				place = (at + uint64(i)) / post.LabelSize
				value = bytes.Clone(label)
				best = value
			}
		}
	}
	return place, value, nil
}

// readUnlessDamaged returns the filled buffer, or nothing if that part is unreadable. It fails if the disk is lost.
func (f *folder) readUnlessDamaged(name string, file io.ReaderAt, buffer []byte, offset uint64) ([]byte, error) {
	if f.overlapsSlowRange(name, offset, len(buffer)) {
		return nil, nil
	}
	_, err := f.readLabels(name, file, buffer, offset)
	if errors.Is(err, syscall.EIO) {
		return nil, f.checkDiskReadable()
	}
	return buffer, err
}
