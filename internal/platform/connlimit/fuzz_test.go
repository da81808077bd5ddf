package connlimit

import (
	"bytes"
	"net"
	"testing"
	"time"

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
		held := func(piece int) int64 {
			l := &Listener{limits: Limits{Incomplete: 1 << 40}, floods: NewRates(1, 1)}
			c := &conn{l: l, remote: &net.TCPAddr{}, since: time.Now(), closed: make(chan struct{})}
			frames := newFrames(c)
			for rest := sent; len(rest) > 0; {
				n := min(piece, len(rest))
				frames.read(rest[:n])
				rest = rest[n:]
			}
			require.GreaterOrEqual(t, c.held.Load(), int64(0))
			require.Equal(t, c.held.Load(), l.incomplete.Load())
			return c.held.Load()
		}
		require.Equal(t, held(len(sent)), held(int(piece)+1))
	})
}
