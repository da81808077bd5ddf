package peer

import (
	"encoding/binary"
	"fmt"
	"io"
	"time"
)

// MaxRequest is the maximum request size in bytes, for every protocol (spec 08 §5.1).
const MaxRequest = 10_240

// maxUvarint is the maximum number of bytes of a frame length.
const maxUvarint = 9

// AppendRequest appends a framed request. It fails with ErrRequestTooLong above limit, in bytes.
func AppendRequest(dst, request []byte, limit int) ([]byte, error) {
	if len(request) > limit {
		return dst, fmt.Errorf("%w: %d of %d bytes", ErrRequestTooLong, len(request), limit)
	}
	dst = binary.AppendUvarint(dst, uint64(len(request)))
	return append(dst, request...), nil
}

// ReadRequest reads one framed request and no byte after it. After an error that wraps
// ErrDisconnect, the caller must close the connection, after any other the stream.
func ReadRequest(r io.Reader, limit int) ([]byte, error) {
	size, err := readUvarint(r)
	if err != nil {
		return nil, err
	}
	if size > uint64(limit) {
		return nil, fmt.Errorf("%w: %d of %d bytes", ErrDisconnect, size, limit)
	}
	request := make([]byte, size)
	if _, err := io.ReadFull(r, request); err != nil {
		return nil, fmt.Errorf("read request of %d bytes: %w", size, err)
	}
	return request, nil
}

// readUvarint reads byte by byte, so that it reads only the number, and requires the
// shortest form.
func readUvarint(r io.Reader) (value uint64, err error) {
	var b [1]byte
	for i := range maxUvarint {
		if _, err := io.ReadFull(r, b[:]); err != nil {
			return 0, fmt.Errorf("read frame length: %w", err)
		}
		value |= uint64(b[0]&0x7f) << (7 * i)
		if b[0] < 0x80 {
			if b[0] == 0 && i > 0 {
				return 0, ErrFrameLength
			}
			return value, nil
		}
	}
	return 0, ErrFrameLength
}

// renewAfter is the number of transferred bytes after which the idle deadline is renewed.
const renewAfter = 4096

// Deadline computes a stream's deadline (spec 08 §5.2).
type Deadline struct {
	Idle time.Duration
	Hard time.Time // start plus the hard timeout

	moved   int
	started bool
}

// Next counts bytes before their transfer. If renew is true, the caller must set the
// deadline, which is at most the hard one.
func (d *Deadline) Next(now time.Time, bytes int) (deadline time.Time, renew bool) {
	d.moved += bytes
	if d.started && d.moved <= renewAfter {
		return time.Time{}, false
	}
	d.started = true
	d.moved = 0
	deadline = now.Add(d.Idle)
	if d.Hard.Before(deadline) {
		deadline = d.Hard
	}
	return deadline, true
}
