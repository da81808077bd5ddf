package connlimit

import (
	"bytes"
	"net"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/http2"
)

// FuzzFrames parses arbitrary bytes, in one part and in several: the size of incomplete requests
// must be the same.
func FuzzFrames(f *testing.F) {
	add := func(write func(*http2.Framer)) {
		b := bytes.NewBufferString(http2.ClientPreface)
		write(http2.NewFramer(b, nil))
		f.Add(b.Bytes(), uint8(7))
	}
	add(func(w *http2.Framer) { _ = w.WriteSettings() })
	add(func(w *http2.Framer) {
		_ = w.WriteHeaders(http2.HeadersFrameParam{StreamID: 1, EndHeaders: true})
		_ = w.WriteData(1, false, []byte{0, 0, 0, 0, 9, 1, 2})
		_ = w.WriteDataPadded(1, false, []byte{3}, make([]byte, 3))
		_ = w.WriteRSTStream(1, http2.ErrCodeCancel)
	})
	f.Add([]byte("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\nab"), uint8(1))
	f.Fuzz(func(t *testing.T, sent []byte, piece uint8) {
		if len(sent) == 0 {
			return
		}
		hasRequest(sent, false)
		hasRequest(sent, true)
		whole, wholeOpen := heldAfter(t, sent, len(sent))
		pieces, piecesOpen := heldAfter(t, sent, int(piece)+1)
		if wholeOpen && piecesOpen { // the limits are checked after each read
			require.Equal(t, whole, pieces)
		}
	})
}

// heldAfter returns the size of incomplete requests, and whether the connection stays open.
func heldAfter(t *testing.T, sent []byte, piece int) (held int, open bool) {
	l := &Listener{floods: NewRates(1, 1), abandonedBytes: NewRates(1, 1)}
	frames := newFrames(&conn{l: l, remote: &net.TCPAddr{}})
	for b := range slices.Chunk(sent, piece) {
		_, change, ok := frames.read(b)
		if !ok {
			return 0, false
		}
		held += change
		require.GreaterOrEqual(t, held, 0)
	}
	return held, true
}
