package fetch

import (
	"fmt"
	"io"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Object is an object of a response while it arrives.
type Object struct {
	Hash wire.Hash32
	Size int
	// Data has Size bytes, unless the response ends early.
	Data io.Reader
}

// Bytes reads the whole object. It allocates memory only as data arrives.
func (o Object) Bytes() ([]byte, error) { return (&reader{r: o.Data}).blob(o.Size) }

// ReadBatch is StreamBatch into memory.
func ReadBatch(stream io.Reader, batch *wire.RequestBatch, limit int) (items []wire.ResponseMessage, _ error) {
	err := StreamBatch(stream, batch, limit, func(o Object) error {
		data, err := o.Bytes()
		items = append(items, wire.ResponseMessage{Hash: o.Hash, Data: data})
		return err
	})
	if err != nil {
		return nil, err
	}
	return items, nil
}

// StreamBatch reads the response to a batch, of at most limit bytes. It calls visit with the requested objects, each
// at most once, and skips others. The error is a PeerError, or wraps ErrBatchID, ErrTooLarge, or ErrMalformedResponse
// together with any error of visit. After an error no object counts.
func StreamBatch(stream io.Reader, batch *wire.RequestBatch, limit int, visit func(Object) error) error {
	r := &reader{r: stream}
	size, err := r.bounded(wire.MaxResponseData)
	if err != nil {
		return malformed(err)
	}
	if size == 0 {
		return r.end(size)
	}
	end := r.read + size
	var id wire.Hash32
	switch err := r.full(id[:]); {
	case err != nil:
		return malformed(err)
	case id != batch.ID:
		return fmt.Errorf("%w: got %s, expected %s", ErrBatchID, id, batch.ID)
	case size > limit:
		return fmt.Errorf("%w: %d of at most %d bytes", ErrTooLarge, size, limit)
	}
	if err := r.objects(batch, end, visit); err != nil {
		return malformed(err)
	}
	if r.read != end {
		return malformed(fmt.Errorf("%d of %d bytes read", r.read-end+size, size))
	}
	return r.end(size)
}

// objects reads the list of a ResponseBatch, up to a position in the stream.
func (r *reader) objects(batch *wire.RequestBatch, end int, visit func(Object) error) error {
	count, err := r.bounded(wire.MaxBatchRequests)
	if err != nil {
		return err
	}
	requested := map[wire.Hash32]bool{}
	for _, q := range batch.Requests {
		requested[q.Hash] = true
	}
	for range count {
		var o Object
		if err := r.full(o.Hash[:]); err != nil {
			return err
		}
		if o.Size, err = r.bounded(end - r.read); err != nil {
			return err
		}
		next := r.read + o.Size
		o.Data = io.LimitReader(r, int64(o.Size))
		if requested[o.Hash] {
			delete(requested, o.Hash)
			if err := visit(o); err != nil {
				return err
			}
		}
		if err := r.skip(next - r.read); err != nil {
			return err
		}
	}
	return nil
}
