package p2p

import (
	"bufio"
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/services/gossip"
)

// maxRunning is the number of a peer's requests of one protocol that are handled at a time. It limits the
// peer's memory, and its part of the connections to the database.
const maxRunning = 4

var errQueueFull = errors.New("the peer's share of the queue is full")

// server serves one request protocol. Each peer has a share of its queue and of its rate (docs/design/consensus.md).
type server struct {
	host     *Host
	protocol string
	limit    int // of a request, in bytes
	serve    gossip.ServeFunc
	tag      func(libpeer.ID) // the peer sent a request
	running  *slots
	rate     *fairRate

	mu    sync.Mutex
	queue *shares // requests that wait or run
}

func (h *Host) newServer(id string, serve gossip.ServeFunc) *server {
	r, ok := h.cfg.Requests.Servers[id]
	if !ok {
		r = peer.ServerRate(id)
	}
	return &server{
		host: h, protocol: id, limit: peer.MaxRequest, serve: serve, tag: h.newRequestTag(id),
		running: newSlots(maxRunning), queue: newShares(int64(r.Queue)),
		rate: newFairRate(rate.Limit(float64(r.Requests)/r.Interval.Seconds()), r.Requests),
	}
}

// start offers the protocol to peers until the host is closed; handlers end with ctx.
func (s *server) start(ctx context.Context) {
	s.host.libp2p.SetStreamHandler(protocol.ID(s.protocol), func(stream network.Stream) {
		if !s.host.calls.do(s.host.log, func() { s.handle(ctx, stream) }) {
			_ = stream.Reset()
		}
	})
}

// handle serves one request when it is its turn. Only whole requests are in the queue, so that peers
// do not fill it with streams.
func (s *server) handle(ctx context.Context, stream network.Stream) {
	var watcher actor.Group
	defer watcher.Join()
	defer func() { _ = stream.Close() }()
	from := stream.Conn().RemotePeer()
	ctx, cancel := context.WithTimeout(ctx, s.host.cfg.Requests.HardTimeout)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { _ = stream.Reset() })
	defer stop()
	request, err := peer.ReadRequest(s.host.newTimedStream(stream), s.limit)
	if errors.Is(err, peer.ErrDisconnect) {
		s.host.disconnect(from, err.Error())
	}
	if err != nil {
		s.host.addExcess(from, 1)
		return
	}
	// If the peer abandons its request, we stop waiting for its turn and for bandwidth. The handler keeps ctx, because
	// to cancel its query would close a connection to the database.
	untilAbandoned, abandon := context.WithCancel(ctx)
	defer abandon()
	watcher.Spawn(func() { watchForAbandon(stream, abandon) })
	err = s.inTurn(untilAbandoned, from, func() { s.reply(ctx, untilAbandoned, stream, request) })
	if err != nil {
		s.host.metrics.dropped.WithLabelValues(s.protocol).Inc()
		s.host.addExcess(from, 1)
	}
}

// watchForAbandon reads what follows a request, which would otherwise stay in memory, until the stream is closed. It
// calls abandon unless the peer only ends its side in order.
func watchForAbandon(stream network.Stream, abandon func()) {
	_ = stream.SetReadDeadline(time.Time{})
	_, err := io.CopyN(io.Discard, stream, peer.MaxRequest)
	if err == nil {
		_ = stream.Reset()
	}
	if err != io.EOF { //nolint:errorlint // a lost connection may wrap it
		abandon()
	}
}

// inTurn calls run when it is the peer's turn. It fails if the peer's share of the queue is full, or ctx ends.
func (s *server) inTurn(ctx context.Context, from libpeer.ID, run func()) error {
	if !s.enqueue(from) {
		return errQueueFull
	}
	defer s.dequeue(from)
	return s.running.do(ctx, from, func() error {
		err := s.rate.wait(ctx, from, 1)
		if err == nil {
			run()
		}
		return err
	})
}

func (s *server) enqueue(from libpeer.ID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.queue.exhausted(from) {
		return false
	}
	s.queue.add(from, 1)
	return true
}

func (s *server) dequeue(from libpeer.ID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queue.add(from, -1)
}

// reply runs the handler, and resets the stream if the peer does not receive the response in time.
func (s *server) reply(ctx, untilAbandoned context.Context, stream network.Stream, request []byte) {
	h := s.host
	from := stream.Conn().RemotePeer()
	start := time.Now()
	s.tag(from)
	w := &responseWriter{
		stream: stream, maxLag: h.cfg.Requests.Timeout,
		await: func(bytes int) error { return h.bandwidth.wait(untilAbandoned, from, bytes) },
	}
	err := s.respond(ctx, w, from.String(), request)
	if err != nil {
		h.log.Debug("request failed", "peer", from, "protocol", s.protocol, "err", err)
	}
	if w.failed {
		_ = stream.Reset()
	}
	h.activity.served(from, start, err)
}

func (s *server) respond(ctx context.Context, stream io.Writer, from string, request []byte) error {
	response := bufio.NewWriterSize(stream, piece)
	err := s.serve(ctx, from, request, response)
	return errors.Join(err, response.Flush())
}
