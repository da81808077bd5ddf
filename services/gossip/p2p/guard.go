package p2p

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"golang.org/x/time/rate"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Limits for the gossip of one peer. An honest peer sends each message once, and announces the ids
// of 5,000 messages of a topic in a second at most.
const (
	// maxElements is the number of messages, announcements and ids in an RPC. Each takes two
	// bytes on the wire, but more than a hundred in memory.
	maxElements = 100_000
	// maxPart is the number of messages after which other peers' messages are handled.
	maxPart = 100
	// Above these rates, each in a second, a peer's gossip waits in its connection.
	maxMessageRate, maxByteRate = 20_000, 16 << 20
)

var errElements = errors.New("too many elements in an RPC of gossip")

// guarded is the host as gossip sees it: what peers send is checked before it is decoded, and cannot
// occupy the thread that handles the gossip of all.
type guarded struct {
	host.Host
	ctx       context.Context //nolint:containedctx // of Run, for handlers
	maxSize   int
	now       func() time.Time
	addExcess func(p libpeer.ID, n int)
}

// SetStreamHandler implements host.Host.
func (g guarded) SetStreamHandler(id protocol.ID, handler network.StreamHandler) {
	g.Host.SetStreamHandler(id, func(s network.Stream) {
		g.addExcess(s.Conn().RemotePeer(), streamExcess)
		handler(g.guard(s))
	})
}

func (g guarded) guard(s network.Stream) *guardedStream {
	return &guardedStream{
		Stream: s, guarded: g, in: bufio.NewReader(s),
		messages: rate.NewLimiter(maxMessageRate, 10*maxPart), bytes: rate.NewLimiter(maxByteRate, 2*g.maxSize),
	}
}

// guardedStream is a stream from which gossip reads RPCs with their lengths. Long ones are divided.
type guardedStream struct {
	network.Stream
	guarded
	in *bufio.Reader
	// rpc has the fields that were received, and part some of them as an RPC that is being read.
	rpc, part       bytes.Buffer
	messages, bytes *rate.Limiter
}

// Read implements io.Reader.
func (s *guardedStream) Read(p []byte) (int, error) {
	if s.part.Len() == 0 {
		if err := s.next(); err != nil {
			return 0, err
		}
	}
	return s.part.Read(p)
}

// next fills part with at most maxPart fields of the current RPC, which it receives first if necessary. It then waits
// until the peer's rates allow them.
func (s *guardedStream) next() error {
	if s.rpc.Len() == 0 {
		size, err := binary.ReadUvarint(s.in)
		if err != nil {
			return err
		}
		if size > uint64(s.maxSize) {
			s.addExcess(s.Conn().RemotePeer(), largeExcess)
			s.part.Write(binary.AppendUvarint(nil, size))
			return nil // gossip refuses it
		}
		if err := s.receive(int64(size)); err != nil {
			return err
		}
	}
	partSize, fields := firstFields(s.rpc.Bytes(), maxPart)
	s.part.Write(binary.AppendUvarint(nil, uint64(partSize)))
	s.part.Write(s.rpc.Next(partSize))
	return s.wait(fields, partSize)
}

// wait delays a peer that is above its rates. The delay counts as an excess, but not the time for
// which this process did not run.
func (s *guardedStream) wait(messages, size int) error {
	now := s.now()
	delay := max(s.messages.ReserveN(now, messages).DelayFrom(now), s.bytes.ReserveN(now, size).DelayFrom(now))
	if delay == 0 {
		return context.Cause(s.ctx)
	}
	s.addExcess(s.Conn().RemotePeer(), int(delay.Milliseconds()))
	return actor.Sleep(s.ctx, delay)
}

// receive reads an RPC. It excludes the peer if it has too many elements.
func (s *guardedStream) receive(size int64) error {
	for _, b := range []*bytes.Buffer{&s.rpc, &s.part} {
		if b.Cap() > 64<<10 { // an earlier large RPC must not keep its memory
			*b = bytes.Buffer{}
		}
	}
	if _, err := io.CopyN(&s.rpc, s.in, size); err != nil {
		return err
	}
	const topLevel = 0
	if countElements(s.rpc.Bytes(), topLevel) > maxElements {
		s.addExcess(s.Conn().RemotePeer(), maxExcess+1)
		return errElements
	}
	return nil
}

// firstFields returns the size of the first n fields, and their number. What is no field belongs to
// them, so that gossip refuses it.
func firstFields(raw []byte, n int) (size, fields int) {
	for fields < n && size < len(raw) {
		_, _, one := protowire.ConsumeField(raw[size:])
		if one < 0 {
			return len(raw), fields
		}
		size += one
		fields++
	}
	return size, fields
}

// controlField is the field of an RPC with announcements, each of which has ids.
const controlField = 3

// countElements counts the fields of an RPC, and of the control messages in it.
func countElements(raw []byte, depth int) (n int) {
	for len(raw) > 0 {
		number, kind, size := protowire.ConsumeTag(raw)
		if size < 0 {
			return n // gossip refuses it
		}
		raw = raw[size:]
		if size = protowire.ConsumeFieldValue(number, kind, raw); size < 0 {
			return n
		}
		n++
		isControl := depth == 0 && number == controlField
		isAnnouncement := depth == 1
		hasElements := isControl || isAnnouncement
		if kind == protowire.BytesType && hasElements {
			inner, _ := protowire.ConsumeBytes(raw)
			n += countElements(inner, depth+1)
		}
		raw = raw[size:]
	}
	return n
}
