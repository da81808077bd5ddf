package workerport

import (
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
	// bytesPerSecond protects activation's connection to NATS, which also carries the signatures.
	bytesPerSecond = 4 << 20
	// turnsPerSubject is how many of its requests may wait in the queue of an endpoint, which all workers share.
	turnsPerSubject = 2
	// tracesPerSecond bounds the requests for which it overrides the node's sampler.
	tracesPerSecond, traceBurst = 5, 200
	// followersPerWorker counts its streams of notifications, and queuedNotifications is for each of them.
	followersPerWorker  = 4
	queuedNotifications = 1024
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
	// connections has the least recently used first, and followers the oldest. The first gives way to a new one.
	connections []workerConn
	followers   []chan []byte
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
		bytes:     semaphore.NewWeighted(openRequestBytes), turns: newTurns(turnsPerSubject),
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

// follow returns a queue that gets the notifications until leave is called. It is closed if it must give way.
func (s *session) follow() (_ <-chan []byte, leave func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	queue := make(chan []byte, queuedNotifications)
	s.followers = append(s.followers, queue)
	if len(s.followers) > followersPerWorker {
		close(s.followers[0])
		s.followers = s.followers[1:]
	}
	return queue, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.followers = slices.DeleteFunc(s.followers, func(other chan []byte) bool { return other == queue })
	}
}

// notify drops a notification for a follower that does not read. Workers also poll.
func (s *session) notify(encoded []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, queue := range s.followers {
		select {
		case queue <- encoded:
		default:
		}
	}
}

func (s *session) endFollowers() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, queue := range s.followers {
		close(queue)
	}
	s.followers = nil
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
