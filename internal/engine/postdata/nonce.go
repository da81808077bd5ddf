package postdata

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"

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
			return errors.Join(ErrCanceled, s.folder.saveMetadata(&s.meta))
		}
		found, err := s.compute(ctx, position, buf, difficulty)
		if err != nil {
			return errors.Join(err, s.folder.saveMetadata(&s.meta))
		}
		if found.Found {
			s.meta.Nonce = &found.Nonce
			return s.folder.saveMetadata(&s.meta)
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
	layout, err := meta.Layout()
	if err != nil {
		return nil, err
	}
	difficulty, err := post.VRFDifficulty(layout.Labels)
	if err != nil {
		return nil, err
	}
	files, err := folder.list()
	if err != nil {
		return nil, err
	}
	best := difficulty[:]
	for _, f := range files {
		if (from != nil && f.number < *from) || (to != nil && f.number > *to) {
			continue
		}
		nonce, value, err := folder.search(ctx, f, best)
		if err != nil {
			return nil, err
		}
		if value == nil {
			continue
		}
		nonce += layout.FirstOf(f.number)
		best, meta.Nonce, meta.NonceValue = value, &nonce, value
		if err := folder.saveMetadata(meta); err != nil {
			return nil, err
		}
	}
	if len(best) != post.LabelSize {
		return nil, fmt.Errorf("%w in %s", ErrNonceNotFound, dir)
	}
	return meta, nil
}

// search returns the smallest label below best and its index in the file. A label of 16
// bytes that equals the first half of the difficulty is smaller.
func (f *folder) search(ctx context.Context, file labelFile, best []byte) (place uint64, value []byte, err error) {
	in, err := f.open(file.name)
	if err != nil {
		return 0, nil, err
	}
	defer func() { _ = in.Close() }()
	r := bufio.NewReaderSize(in, 1<<20)
	var label [post.LabelSize]byte
	for i := uint64(0); ; i++ {
		if i%(1<<20) == 0 && ctx.Err() != nil {
			return 0, nil, fmt.Errorf("%w: %w", ErrCanceled, context.Cause(ctx))
		}
		switch _, err := io.ReadFull(r, label[:]); {
		case err == io.EOF:
			return place, value, nil
		case errors.Is(err, io.ErrUnexpectedEOF):
			return 0, nil, &AlteredError{File: file.name, Offset: i * post.LabelSize, Reason: "ends inside a label"}
		case err != nil:
			return 0, nil, err
		}
		if bytes.Compare(label[:], best) < 0 && label != [post.LabelSize]byte{} { // zeros are a lost sector
			place, value = i, bytes.Clone(label[:])
			best = value
		}
	}
}
