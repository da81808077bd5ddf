package bus

import (
	"sync"
	"time"
)

// queueStats has the metrics of a mailbox.
type queueStats struct {
	length, bytes     int
	oldest            time.Duration
	dropped, rejected uint64
}

// mailbox holds the messages of a subscription until a worker takes them, first in, first out.
type mailbox struct {
	limits Queue

	mu      sync.Mutex
	filled  sync.Cond
	waiting []*inbound
	counted queueStats
	closed  bool
}

func newMailbox(limits Queue) *mailbox {
	m := &mailbox{limits: limits}
	m.filled.L = &m.mu
	return m
}

// add never blocks. It returns the messages that will not be handled, and why. An empty mailbox accepts any size.
func (m *mailbox) add(in *inbound) (refused []*inbound, why *Error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return []*inbound{in}, &Error{Code: Draining, Text: "service is stopping"}
	}
	size := len(in.msg.Data)
	for len(m.waiting) > 0 && (len(m.waiting) >= m.limits.Length || m.counted.bytes+size > m.limits.Bytes) {
		if !m.limits.DropOldest {
			m.counted.rejected++
			return []*inbound{in}, &Error{Code: Busy, Text: "queue is full"}
		}
		m.counted.dropped++
		refused = append(refused, m.pop())
		why = &Error{Code: Busy, Text: "queue is full; dropped for a newer request"}
	}
	m.waiting = append(m.waiting, in)
	m.counted.bytes += size
	m.filled.Signal()
	return refused, why
}

// take waits for messages, and returns at most a batch of them; none if the mailbox is closed and empty.
func (m *mailbox) take() []*inbound {
	m.mu.Lock()
	defer m.mu.Unlock()
	for len(m.waiting) == 0 && !m.closed {
		m.filled.Wait()
	}
	batch := make([]*inbound, min(len(m.waiting), m.limits.Batch))
	for i := range batch {
		batch[i] = m.pop()
	}
	return batch
}

func (m *mailbox) pop() *inbound {
	in := m.waiting[0]
	m.waiting[0] = nil
	m.waiting = m.waiting[1:]
	m.counted.bytes -= len(in.msg.Data)
	return in
}

// close refuses further messages. It may be called more than once.
func (m *mailbox) close() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.closed = true
	m.filled.Broadcast()
}

func (m *mailbox) stats() queueStats {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.counted
	if s.length = len(m.waiting); s.length > 0 {
		s.oldest = time.Since(m.waiting[0].arrived)
	}
	return s
}
