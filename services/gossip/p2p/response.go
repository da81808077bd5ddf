package p2p

import (
	"io"
	"time"

	"golang.org/x/time/rate"
)

// minReadRate is the rate in bytes per second at which a peer must read a response. The list of a large
// epoch needs nine times as much to arrive within the protocol's five minutes.
const minReadRate = 64 << 10

// newBandwidth returns the limit for all responses, in bytes per second; 0 is none.
func newBandwidth(limit int) *fairRate {
	if limit == 0 {
		return newFairRate(rate.Inf, 0)
	}
	return newFairRate(rate.Limit(limit), max(piece, limit/10))
}

// responseWriter writes a response in pieces within the bandwidth, and fails if the peer reads too slowly.
type responseWriter struct {
	stream interface {
		io.Writer
		SetWriteDeadline(time.Time) error
	}
	// await returns when so many bytes may be sent. That time does not count against the peer.
	await func(bytes int) error
	// lag is how far the peer is behind one that reads at minReadRate. It may not exceed maxLag.
	lag, maxLag time.Duration
	failed      bool
}

// Write implements io.Writer.
func (w *responseWriter) Write(p []byte) (written int, err error) {
	for written < len(p) && err == nil {
		var n int
		n, err = w.writePiece(p[written:min(written+piece, len(p))])
		written += n
	}
	w.failed = w.failed || err != nil
	return written, err
}

func (w *responseWriter) writePiece(p []byte) (int, error) {
	if err := w.await(len(p)); err != nil {
		return 0, err
	}
	start := time.Now()
	if err := w.stream.SetWriteDeadline(start.Add(w.maxLag - w.lag)); err != nil {
		return 0, err
	}
	n, err := w.stream.Write(p)
	w.lag = max(0, w.lag+time.Since(start)-time.Duration(n)*time.Second/minReadRate)
	return n, err
}
