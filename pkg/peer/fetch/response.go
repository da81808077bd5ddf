package fetch

import (
	"io"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// WriteResponse writes a whole response: the data, or the text of err if there is one
// (spec 08 §5.1).
func WriteResponse(w io.Writer, data []byte, err error) error {
	r := &response{w: w}
	if err != nil {
		return r.refuse(err)
	}
	return r.whole(data)
}

// response writes a server's response in parts: length, data, empty error.
type response struct {
	w       io.Writer
	err     error
	started bool
}

func (r *response) bytes(b []byte) {
	if r.err == nil {
		r.started = true
		_, r.err = r.w.Write(b)
	}
}

func (r *response) compact(v int) { r.bytes(codec.AppendCompact(nil, uint64(v))) }

// begin writes the size of the data.
func (r *response) begin(size int) { r.compact(size) }

// finish ends the response without an error.
func (r *response) finish() error {
	r.bytes([]byte{0})
	return r.err
}

// whole writes a complete response.
func (r *response) whole(data []byte) error {
	r.begin(len(data))
	r.bytes(data)
	return r.finish()
}

// refuse writes an error response. The text is truncated to the length that peers can decode.
func (r *response) refuse(err error) error {
	text := err.Error()
	text = text[:min(len(text), wire.MaxResponseError)]
	r.bytes(codec.MustEncode(&wire.ServerResponse{Error: text}))
	return r.err
}

func compactSize(v int) int { return len(codec.AppendCompact(nil, uint64(v))) }
