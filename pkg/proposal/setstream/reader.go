package setstream

import (
	"errors"
	"fmt"
	"io"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ErrInvalid means that the bytes are not the expected set. All other errors come from reading.
var ErrInvalid = errors.New("invalid active set")

// Header is what precedes the ids in an encoded wire.EpochActiveSet.
type Header struct {
	Epoch wire.EpochID
	// Size is the number of ids.
	Size uint32
}

// maxHeader is the length of the longest header.
const maxHeader = 10

// Serialize implements codec.Serializer.
func (h *Header) Serialize(c *codec.Coder) {
	h.Epoch.Serialize(c)
	c.Compact32(&h.Size)
}

// Encoded is an encoded wire.EpochActiveSet, such as a bytes.Reader.
type Encoded interface {
	io.ReaderAt
	Size() int64
}

// Reader reads the ids of an encoded set, any number of times.
type Reader struct {
	Header
	encoded Encoded
	start   int64
	err     error
}

// Open reads the header of a set, and checks its length.
func Open(encoded Encoded) (*Reader, error) {
	r := &Reader{encoded: encoded}
	head := make([]byte, min(maxHeader, encoded.Size()))
	if n, err := encoded.ReadAt(head, 0); n < len(head) {
		return nil, fmt.Errorf("read active set: %w", err)
	}
	n, err := codec.DecodePrefix(head, &r.Header)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	r.start = int64(n)
	if r.Size > wire.MaxActiveSet || r.start+int64(r.Size)*int64(IDSize) != encoded.Size() {
		return nil, fmt.Errorf("%w: %d bytes for %d ids", ErrInvalid, encoded.Size(), r.Size)
	}
	return r, nil
}

// All is the stream of all ids. It ends early if reading fails: see Err.
func (r *Reader) All(yield func([]wire.ATXID) bool) {
	const atOnce = 1 << 14
	ids := make([]wire.ATXID, min(r.Size, atOnce))
	for at := r.start; at < r.encoded.Size(); at += int64(len(ids) * IDSize) {
		ids = ids[:min(int64(len(ids)), (r.encoded.Size()-at)/int64(IDSize))]
		if n, err := r.encoded.ReadAt(Bytes(ids), at); n < len(ids)*IDSize {
			r.err = fmt.Errorf("read active set: %w", err)
			return
		}
		if !yield(ids) {
			return
		}
	}
}

// Err returns why a stream ended early; nil if none did.
func (r *Reader) Err() error { return r.err }

// Check validates a set that was fetched by its hash (spec 06 §5.5). It accepts adjacent duplicates, as the whole
// network does.
func (r *Reader) Check(expected wire.Hash32) error {
	var previous wire.ATXID
	hasher := NewHasher()
	for ids := range r.All {
		if !ascending(&previous, ids) {
			return fmt.Errorf("%w: not sorted", ErrInvalid)
		}
		previous = ids[len(ids)-1]
		hasher.Add(ids)
	}
	if r.err == nil && hasher.Sum() != expected {
		return fmt.Errorf("%w: it does not hash to %s", ErrInvalid, expected)
	}
	return r.err
}
