package workerport

import (
	"context"
	"crypto/x509"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/post/enrollment"
)

// The limits of each worker.
const (
	connectionsPerWorker = 4
	// Thousands of proofs may end at once in a network with small data.
	requestsPerSecond, requestBurst = 200, 2000
	openRequestBytes                = 2 * maxMessage
	// bytesPerSecond bounds what it can make activation decode, store and send to the gateways.
	bytesPerSecond = 4 << 20
	// turnsPerMethod is how many of its calls may wait for a method of the queue, which all workers share.
	turnsPerMethod = 2
	// tracesPerSecond bounds the requests for which it overrides the node's sampler.
	tracesPerSecond, traceBurst = 5, 200
	// streamsPerWorker counts its streams of notices.
	streamsPerWorker = 4
)

// session is what one worker uses of the listener.
type session struct {
	enrollment.Worker
	rate      *rate.Limiter
	bandwidth *rate.Limiter
	traces    *rate.Limiter
	bytes     *semaphore.Weighted
	turns     *turns
	// refusedAt is when its last request was refused for its protocol; nil if it was not.
	refusedAt atomic.Pointer[time.Time]
	refusals  rate.Sometimes

	mu sync.Mutex
	// connections has the least recently used first, and streams the oldest. The first gives way to a new one.
	connections []workerConn
	streams     []*context.CancelFunc
}

// workerConn is a connection, with the certificate that its client has shown.
type workerConn struct {
	net.Conn
	cert *x509.Certificate
}

func newSession(worker enrollment.Worker) *session {
	return &session{
		refusals: rate.Sometimes{Interval: refusalInterval},
		Worker:   worker, rate: rate.NewLimiter(requestsPerSecond, requestBurst),
		bandwidth: rate.NewLimiter(bytesPerSecond, openRequestBytes),
		traces:    rate.NewLimiter(tracesPerSecond, traceBurst),
		bytes:     semaphore.NewWeighted(openRequestBytes), turns: newTurns(turnsPerMethod),
	}
}

func (s *session) addConnection(c workerConn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if at := slices.Index(s.connections, c); at >= 0 {
		s.connections = slices.Delete(s.connections, at, at+1)
	} else {
		connlimit.Authenticated(c.Conn)
	}
	s.connections = append(s.connections, c)
	if len(s.connections) > connectionsPerWorker {
		_ = s.connections[0].Close() // it may be closed already
		s.connections = s.connections[1:]
	}
}

// beginStream returns the context of a stream of notices, which ends if the stream must give way.
func (s *session) beginStream(ctx context.Context) (_ context.Context, end func()) {
	ctx, cancel := context.WithCancel(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.streams = append(s.streams, &cancel)
	if len(s.streams) > streamsPerWorker {
		(*s.streams[0])()
		s.streams = s.streams[1:]
	}
	return ctx, func() {
		cancel()
		s.mu.Lock()
		defer s.mu.Unlock()
		s.streams = slices.DeleteFunc(s.streams, func(other *context.CancelFunc) bool { return other == &cancel })
	}
}

func (s *session) endStreams() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, cancel := range s.streams {
		(*cancel)()
	}
}

func (s *session) closeUnlisted(registry *enrollment.Registry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var listed []workerConn
	for _, c := range s.connections {
		if registry.CheckListed(c.cert) == nil {
			listed = append(listed, c)
		} else {
			_ = c.Close() // it may be closed already
		}
	}
	s.connections = listed
}
