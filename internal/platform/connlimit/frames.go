package connlimit

import (
	"encoding/binary"
	"time"

	"golang.org/x/time/rate"
)

// HTTP/2 frames (RFC 9113 §6).
const (
	frameData         = 0
	frameHeaders      = 1
	frameReset        = 3
	frameSettings     = 4
	frameWindowUpdate = 8
	flagEndStream     = 0x1
	flagPadded        = 0x8
	frameHeaderLen    = 9
)

// Limits of a connection. gRPC clients stay below them at full speed.
const (
	// Frames without a request: pings, settings, window updates, continuations, and data frames
	// below smallPiece. Each stream allows for more, as do each sentPerFrame bytes that the
	// server sends. Settings cost more, because clients send them once or twice. The burst is
	// enough for a client that begins the maximum number of calls at once, and sends their
	// messages and acknowledgements after all headers.
	controlPerSecond, controlBurst, controlPerStream, settingsCost = 1000, 6000, 4, 20

	// A client replies to each small response with a ping and a window update. Acknowledgements
	// of its pings and settings have only 17 and 9 bytes, and do not allow for them.
	sentPerFrame = 64
	smallPiece   = 256
	// Streams that the client resets: on average half of all.
	resetsPerSecond, resetBurst, streamsPerReset = 200, 2048, 2
	// Streams per second. Above that, reads are delayed.
	streamsPerSecond, streamBurst = 10_000, 10_000
	// Frames of all connections of an address, above those that their streams and the server's
	// bytes allow for. Above that, reads are delayed, also after a reconnect. A reset counts as
	// resetCost frames.
	floodPerSecond, floodBurst, resetCost = 2000, 8000, 4
	// The first frames of a client, and its pings, do not count for the address.
	freePerSecond, freeBurst = 20, 100
	// maxOpen is the maximum number of incomplete requests. It is above the server's limit of
	// streams, which the server enforces.
	maxOpen = 4096
	// openCost is the memory of the server for a call without a request, in bytes: a goroutine
	// and buffers. It counts like received bytes. One call of each connection is free.
	openCost = 32 << 10
	// Bytes of requests that are incomplete when the connections of an address close. Above that,
	// new calls are delayed, also after a reconnect.
	leftPerSecond, leftBurst = 16 * openCost, 256 * openCost
)

// frames parses the frames of a client of HTTP/2 without TLS, but only their headers and the
// lengths of gRPC messages.
type frames struct {
	c    *conn
	sent int64 // the counted part of conn.sent

	control, resets, streams *rate.Limiter
	// cost is what the present read takes of them. Resets count in streams.
	cost struct{ control, resets, streams int }
	// free frames do not count for the address, so that one flooding client does not delay the
	// others.
	free *rate.Limiter

	preface int // missing bytes of it
	header  [frameHeaderLen]byte
	have    int // received bytes of header
	left    int // missing bytes of the frame's payload
	data    *message
	// open has the incomplete requests.
	open map[uint32]*message
}

func newFrames(c *conn) *frames {
	return &frames{
		c: c, preface: len(preface), open: make(map[uint32]*message),
		control: rate.NewLimiter(controlPerSecond, controlBurst),
		resets:  rate.NewLimiter(streamsPerReset*resetsPerSecond, streamsPerReset*resetBurst),
		streams: rate.NewLimiter(streamsPerSecond, streamBurst), free: rate.NewLimiter(freePerSecond, freeBurst),
	}
}

// read parses received bytes. It returns for how long to delay reads, and the change of
// conn.held; with false the connection must be closed.
func (f *frames) read(b []byte) (pause time.Duration, held int, ok bool) {
	now := time.Now()
	f.beginRead()
	openBefore := len(f.open)
	held = f.parse(b)
	newlyOpen := max(1, len(f.open)) - max(1, openBefore) // the first open stream is free
	held += openCost * newlyOpen

	overRate := spend(f.control, now, f.cost.control) > 0 || spend(f.resets, now, f.cost.resets) > 0
	if overRate || len(f.open) > maxOpen {
		return 0, 0, false
	}
	pause = spend(f.streams, now, f.cost.streams)
	// An address that has abandoned many incomplete requests must wait when it opens further ones.
	if newlyOpen > 0 {
		pause = max(pause, f.c.charge(f.c.l.abandonedBytes, 0))
	}
	return max(pause, f.chargeAddress(now)), held, true
}

// beginRead begins to count the cost of a read. A client must acknowledge what the server has sent, so those bytes
// earn it a credit of control frames.
func (f *frames) beginRead() {
	earned := (f.c.sent.Load() - f.sent) / sentPerFrame
	f.sent += earned * sentPerFrame
	f.cost.control = -int(earned)
	f.cost.resets = 0
	f.cost.streams = 0
}

// parse follows the frames through received bytes, which may begin and end anywhere. It adds up their cost, and returns
// the change of conn.held.
func (f *frames) parse(b []byte) (held int) {
	skip := min(f.preface, len(b))
	f.preface -= skip
	b = b[skip:]
	for len(b) > 0 {
		inPayload := f.left > 0
		if inPayload {
			n := min(f.left, len(b))
			if f.data != nil {
				held += f.data.read(b[:n])
			}
			f.left -= n
			b = b[n:]
			continue
		}
		n := copy(f.header[f.have:], b)
		f.have += n
		b = b[n:]
		if f.have == frameHeaderLen {
			f.have = 0
			held += f.begin()
		}
	}
	return held
}

// chargeAddress charges the client's address for the resets of a read, and for the control frames beyond the free
// allowance of the connection. It returns for how long to delay reads.
func (f *frames) chargeAddress(now time.Time) time.Duration {
	control := max(0, f.cost.control)
	free := min(control, int(f.free.TokensAt(now)))
	spend(f.free, now, free)
	resets := resetCost * max(0, f.cost.resets) / streamsPerReset
	cost := control - free + resets
	if cost <= 0 {
		return 0
	}
	return f.c.charge(f.c.l.floods, cost)
}

// header is the header of a frame.
type header struct {
	length      int
	kind, flags byte
	stream      uint32
}

func parseHeader(b [frameHeaderLen]byte) header {
	return header{
		length: int(b[0])<<16 | int(binary.BigEndian.Uint16(b[1:])), kind: b[3], flags: b[4],
		stream: binary.BigEndian.Uint32(b[5:]) &^ (1 << 31),
	}
}

// begin handles the header of a frame. It returns the change of conn.held.
func (f *frames) begin() (held int) {
	h := parseHeader(f.header)
	f.left = h.length
	f.data = nil
	ends := h.flags&flagEndStream != 0
	switch h.kind {
	case frameData:
		if f.left < smallPiece && !ends {
			f.cost.control++
		}
		if m := f.open[h.stream]; m != nil && !ends {
			f.data = m
			m.padded = m.padded || h.flags&flagPadded != 0
		}
	case frameHeaders:
		f.cost.streams++
		// Each new call earns the client some control frames, and a part of a reset.
		f.cost.control -= controlPerStream
		f.cost.resets--
		if !ends && f.open[h.stream] == nil {
			f.open[h.stream] = new(message)
		}
	case frameReset:
		f.cost.resets += streamsPerReset
		ends = true
	case frameSettings:
		f.cost.control += settingsCost
	default:
		f.cost.control++
	}
	if m := f.open[h.stream]; ends && m != nil {
		held = -m.held
		delete(f.open, h.stream)
	}
	return held
}

// message is the gRPC message that a stream receives.
type message struct {
	prefix [5]byte
	have   int // received bytes of prefix
	left   int // missing bytes of the message
	held   int // received bytes of the message
	padded bool
}

// isBetweenMessages reports whether no part of the next message was received.
func (m *message) isBetweenMessages() bool { return m.have == 0 && m.left == 0 }

// read parses a part of the stream, and returns the change of conn.held.
func (m *message) read(b []byte) (change int) {
	before := m.held
	for len(b) > 0 {
		if m.padded { // unusual; it counts until the stream ends
			m.held += len(b)
			break
		}
		if m.left == 0 {
			n := copy(m.prefix[m.have:], b)
			m.have += n
			b = b[n:]
			if m.have < len(m.prefix) {
				break
			}
			m.have = 0
			m.left = int(binary.BigEndian.Uint32(m.prefix[1:]))
			continue
		}
		n := min(m.left, len(b))
		m.left -= n
		m.held += n
		b = b[n:]
		if m.left == 0 {
			m.held = 0
		}
	}
	return m.held - before
}
