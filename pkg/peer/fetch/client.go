package fetch

import (
	"fmt"
	"io"
	"slices"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// reader reads a response from a stream and no byte after it.
type reader struct {
	r    io.Reader
	read int
}

// Read implements io.Reader.
func (r *reader) Read(b []byte) (int, error) {
	n, err := r.r.Read(b)
	r.read += n
	return n, err
}

func (r *reader) full(b []byte) error {
	_, err := io.ReadFull(r, b)
	return err
}

// compact reads a compact 32-bit integer.
func (r *reader) compact() (int, error) {
	var raw [5]byte
	if err := r.full(raw[:1]); err != nil {
		return 0, err
	}
	size := 1
	switch raw[0] & 3 {
	case 1:
		size = 2
	case 2:
		size = 4
	case 3:
		size = 5 // the decoder rejects longer ones
	}
	if err := r.full(raw[1:size]); err != nil {
		return 0, err
	}
	var v wire.LayerID
	err := codec.Decode(raw[:size], &v)
	return int(v), err
}

// bounded reads a compact integer and fails if it exceeds the limit.
func (r *reader) bounded(limit int) (int, error) {
	v, err := r.compact()
	if err == nil && v > limit {
		err = fmt.Errorf("%d of at most %d", v, limit)
	}
	return v, err
}

// blob reads n bytes. It allocates memory only as data arrives.
func (r *reader) blob(n int) ([]byte, error) {
	const piece = 1 << 16
	out := make([]byte, 0, min(n, piece))
	for len(out) < n {
		size := min(n-len(out), max(piece, len(out)))
		out = slices.Grow(out, size)[:len(out)+size]
		if err := r.full(out[len(out)-size:]); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// skip reads and discards n bytes.
func (r *reader) skip(n int) error {
	if n == 0 {
		return nil
	}
	_, err := io.CopyN(io.Discard, r, int64(n))
	return err
}

// end reads the error text after the data. A text is always an error. Neither data nor
// text is malformed.
func (r *reader) end(size int) error {
	if err := r.text(); err != nil {
		return err
	}
	if size == 0 {
		return ErrMalformedResponse
	}
	return nil
}

// text reads the error text and returns it as a PeerError, unless it is empty.
func (r *reader) text() error {
	n, err := r.bounded(wire.MaxResponseError)
	if err != nil {
		return malformed(err)
	}
	text, err := r.blob(n)
	switch {
	case err != nil:
		return malformed(err)
	case n > 0:
		return &PeerError{string(text)}
	}
	return nil
}

// ReadResponse reads a whole response and returns its data, which may be empty (spec 08
// §5.1). The error is a PeerError or wraps ErrMalformedResponse.
func ReadResponse(stream io.Reader) ([]byte, error) {
	r := &reader{r: stream}
	size, err := r.bounded(wire.MaxResponseData)
	if err != nil {
		return nil, malformed(err)
	}
	data, err := r.blob(size)
	if err != nil {
		return nil, malformed(err)
	}
	return data, r.text()
}

func malformed(err error) error { return fmt.Errorf("%w: %w", ErrMalformedResponse, err) }

// ReadIDs reads a list of at most limit ids, and returns the number of bytes read (spec 08 §5.3). It calls visit with
// pieces of the list as they arrive, each valid only during the call. The error is a PeerError or wraps
// ErrMalformedResponse; it can follow pieces, which then do not count.
func ReadIDs(stream io.Reader, limit int, visit func([]wire.Hash32)) (read int, err error) {
	r := &reader{r: stream}
	size, err := r.bounded(wire.MaxResponseData)
	if err == nil && size > 0 {
		err = r.ids(size, limit, visit)
	}
	if err != nil {
		return r.read, malformed(err)
	}
	err = r.end(size)
	return r.read, err
}

// ids reads a list that has size bytes.
func (r *reader) ids(size, limit int, visit func([]wire.Hash32)) error {
	n, err := r.bounded(limit)
	if err != nil {
		return err
	}
	if size != compactSize(n)+32*n {
		return fmt.Errorf("%d bytes for %d ids", size, n)
	}
	const atOnce = 2048
	raw := make([]byte, 32*min(n, atOnce))
	piece := make([]wire.Hash32, min(n, atOnce))
	for ; n > 0; n -= len(piece) {
		piece = piece[:min(n, atOnce)]
		if err := r.full(raw[:32*len(piece)]); err != nil {
			return err
		}
		for i := range piece {
			piece[i] = wire.Hash32(raw[32*i:])
		}
		visit(piece)
	}
	return nil
}
