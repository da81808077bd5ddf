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

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/services/gossip"
)

// server serves one request protocol.
type server struct {
	host     *Host
	protocol string
	limit    int // of a request, in bytes
	serve    gossip.ServeFunc
	tag      func(libpeer.ID) // the peer sent a request

	mu      sync.Mutex
	limiter *peer.Limiter
	share   int                // of the queue, for one peer
	queued  map[libpeer.ID]int // requests in the queue
}

func (h *Host) newServer(id string, serve gossip.ServeFunc) *server {
	rate, ok := h.cfg.Requests.Servers[id]
	if !ok {
		rate = peer.ServerRate(id)
	}
	return &server{
		host: h, protocol: id, limit: peer.MaxRequest, serve: serve, tag: h.newRequestTag(id),
		limiter: peer.NewLimiter(rate), share: (rate.Queue + 1) / 2, queued: make(map[libpeer.ID]int),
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
	defer func() { _ = stream.Close() }()
	from := stream.Conn().RemotePeer()
	ctx, cancel := context.WithTimeout(ctx, s.host.cfg.Requests.HardTimeout)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { _ = stream.Reset() })
	defer stop()
	timed := s.host.newTimedStream(stream)
	request, err := peer.ReadRequest(timed, s.limit)
	if errors.Is(err, peer.ErrDisconnect) {
		s.host.disconnect(from, err.Error())
	}
	if err != nil {
		return
	}
	if !s.admit(ctx, from) {
		s.host.metrics.dropped.WithLabelValues(s.protocol).Inc()
		s.host.exceed(from, 1)
		return
	}
	defer s.finish(from)
	s.tag(from)
	start := time.Now()
	if err = s.respond(ctx, timed, from.String(), request); err != nil {
		s.host.log.Debug("request failed", "peer", from, "protocol", s.protocol, "err", err)
	}
	s.host.activity.served(from, start, err)
}

func (s *server) respond(ctx context.Context, stream io.Writer, from string, request []byte) error {
	response := bufio.NewWriterSize(stream, piece)
	err := s.serve(ctx, from, request, response)
	return errors.Join(err, response.Flush())
}

// admit waits for the request's turn. It returns false if too many wait already, of all
// peers or of this one, or if the host stops.
func (s *server) admit(ctx context.Context, from libpeer.ID) bool {
	wait, ok := s.enqueue(from)
	if !ok || wait == 0 {
		return ok
	}
	if actor.Sleep(ctx, wait) != nil {
		s.finish(from)
		return false
	}
	return true
}

func (s *server) enqueue(from libpeer.ID) (wait time.Duration, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.queued[from] >= s.share {
		return 0, false
	}
	if wait, ok = s.limiter.Admit(time.Now()); ok {
		s.queued[from]++
	}
	return wait, ok
}

func (s *server) finish(from libpeer.ID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.limiter.Finish()
	if s.queued[from]--; s.queued[from] == 0 {
		delete(s.queued, from)
	}
}
