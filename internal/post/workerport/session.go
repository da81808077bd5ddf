package workerport

import (
	"net"
	"slices"
	"sync"

	"golang.org/x/sync/semaphore"
	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/platform/connlimit"
)

// The limits of each worker.
const (
	connectionsPerWorker = 4
	// Thousands of proofs may end at once in a network with small data.
	requestsPerSecond, requestBurst = 200, 2000
	openRequestBytes                = 2 * maxMessage
	// turnsPerSubject is how many of its requests may wait in the queue of an endpoint, which all workers share.
	turnsPerSubject = 2
	// followersPerWorker counts its streams of notifications, and queuedNotifications is for each of them.
	followersPerWorker  = 4
	queuedNotifications = 1024
)

// session is what one worker uses of the listener.
type session struct {
	name  string
	rate  *rate.Limiter
	bytes *semaphore.Weighted

	mu    sync.Mutex
	turns map[string]*semaphore.Weighted
	// connections and followers have the oldest first, which gives way to a new one.
	connections []net.Conn
	followers   []chan []byte
}

func newSession(name string) *session {
	return &session{
		name: name, rate: rate.NewLimiter(requestsPerSecond, requestBurst),
		bytes: semaphore.NewWeighted(openRequestBytes), turns: make(map[string]*semaphore.Weighted),
	}
}

func (s *session) addConnection(c net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if slices.Contains(s.connections, c) {
		return
	}
	connlimit.Authenticated(c)
	s.connections = append(s.connections, c)
	if len(s.connections) > connectionsPerWorker {
		_ = s.connections[0].Close() // it may be closed already
		s.connections = s.connections[1:]
	}
}

func (s *session) turnsOf(subject string) *semaphore.Weighted {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.turns[subject] == nil {
		s.turns[subject] = semaphore.NewWeighted(turnsPerSubject)
	}
	return s.turns[subject]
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

func (s *session) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.connections {
		_ = c.Close() // it may be closed already
	}
	s.connections = nil
}
