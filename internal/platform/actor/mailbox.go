package actor

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// Errors of Send and Receive.
var (
	// ErrFull is returned by Send if the mailbox is full and its policy is Reject.
	ErrFull = errors.New("mailbox is full")
	// ErrClosed is returned by Send after Close, and by Receive when the closed mailbox is
	// empty.
	ErrClosed = errors.New("mailbox is closed")
)

// Overflow is the policy of a full mailbox for new messages.
type Overflow uint8

// The zero value is invalid, so that the policy is always explicit.
const (
	// Block blocks the sender until there is room or its context ends.
	Block Overflow = iota + 1
	// DropOldest drops the oldest message.
	DropOldest
	// Reject rejects the new message with ErrFull.
	Reject
)

// String returns the name of the policy.
func (o Overflow) String() string {
	switch o {
	case Block:
		return "block"
	case DropOldest:
		return "drop oldest"
	case Reject:
		return "reject"
	}
	return fmt.Sprintf("overflow(%d)", uint8(o))
}

// MailboxConfig has the limits of a mailbox.
type MailboxConfig[T any] struct {
	// Length is the maximum number of messages; at least 1.
	Length int
	// Overflow is the policy of the full mailbox; required.
	Overflow Overflow
	// Bytes is the maximum size of all messages together; 0 is no limit. An empty mailbox
	// also accepts a larger message.
	Bytes int
	// Size returns the size of a message in bytes; required with Bytes.
	Size func(T) int
	// Dropped is called for each message that DropOldest drops, from Send and without a
	// lock; optional.
	Dropped func(T)
}

// Stats has the metrics of a mailbox.
type Stats struct {
	// Length is the number of pending messages, Bytes their size.
	Length, Bytes int
	// Oldest is the age of the oldest pending message, 0 if there is none.
	Oldest time.Duration
	// Dropped and Rejected count messages since the start.
	Dropped, Rejected uint64
}

type queued[T any] struct {
	v    T
	size int
	at   time.Time
}

// Mailbox is a bounded queue of messages, for concurrent use. Create it with NewMailbox.
type Mailbox[T any] struct {
	cfg MailboxConfig[T]

	mu sync.Mutex
	// Receivers wait for filled and senders for emptied, so that a message wakes one of many workers.
	filled, emptied *sync.Cond
	ring            []queued[T]
	head            int
	count           int
	bytes           int
	closed          bool
	dropped         uint64
	rejected        uint64
}

// NewMailbox returns an empty mailbox. An error means that cfg is invalid.
func NewMailbox[T any](cfg MailboxConfig[T]) (*Mailbox[T], error) {
	switch {
	case cfg.Length < 1:
		return nil, fmt.Errorf("mailbox length %d: expected at least 1", cfg.Length)
	case cfg.Overflow < Block || cfg.Overflow > Reject:
		return nil, errors.New("mailbox needs an overflow policy")
	case cfg.Bytes > 0 && cfg.Size == nil:
		return nil, errors.New("mailbox with a limit in bytes needs Size")
	}
	m := &Mailbox[T]{cfg: cfg}
	m.filled, m.emptied = sync.NewCond(&m.mu), sync.NewCond(&m.mu)
	return m, nil
}

// Send adds v. With Block it waits until there is room or ctx ends. The error is ErrFull,
// ErrClosed or that of ctx; v was not added then.
func (m *Mailbox[T]) Send(ctx context.Context, v T) error {
	size := 0
	if m.cfg.Size != nil {
		size = m.cfg.Size(v)
	}
	evicted, err := m.send(ctx, v, size)
	if m.cfg.Dropped != nil {
		for i := range evicted {
			m.cfg.Dropped(evicted[i])
		}
	}
	return err
}

func (m *Mailbox[T]) send(ctx context.Context, v T, size int) (evicted []T, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for {
		switch {
		case m.closed:
			return evicted, ErrClosed
		case m.fits(size):
			m.push(queued[T]{v, size, time.Now()})
			m.filled.Signal()
			return evicted, nil
		case m.cfg.Overflow == Reject:
			m.rejected++
			return evicted, ErrFull
		case m.cfg.Overflow == DropOldest:
			evicted = append(evicted, m.pop().v)
			m.dropped++
		default:
			if err := m.wait(ctx, m.emptied); err != nil {
				return evicted, err
			}
		}
	}
}

// Receive removes and returns the oldest message. It waits for one until ctx ends. The
// error is that of ctx, or ErrClosed if the mailbox is closed and empty.
func (m *Mailbox[T]) Receive(ctx context.Context) (T, error) {
	var one [1]T
	_, err := m.ReceiveBatch(ctx, one[:])
	return one[0], err
}

// ReceiveBatch waits for a message as Receive does, and fills buf with all pending
// messages that fit. It returns their number: at least 1 if err is nil.
func (m *Mailbox[T]) ReceiveBatch(ctx context.Context, buf []T) (int, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for m.count == 0 {
		if m.closed {
			return 0, ErrClosed
		}
		if err := m.wait(ctx, m.filled); err != nil {
			return 0, err
		}
	}
	n := min(len(buf), m.count)
	for i := range n {
		buf[i] = m.pop().v
	}
	m.emptied.Broadcast()
	return n, nil
}

// Close makes Send return ErrClosed. It may be called more than once.
func (m *Mailbox[T]) Close() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.closed = true
	m.filled.Broadcast()
	m.emptied.Broadcast()
}

// Stats returns the present metrics.
func (m *Mailbox[T]) Stats() Stats {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := Stats{Length: m.count, Bytes: m.bytes, Dropped: m.dropped, Rejected: m.rejected}
	if m.count > 0 {
		s.Oldest = time.Since(m.ring[m.head].at)
	}
	return s
}

func (m *Mailbox[T]) fits(size int) bool {
	if m.count >= m.cfg.Length {
		return false
	}
	return m.cfg.Bytes == 0 || m.count == 0 || m.bytes+size <= m.cfg.Bytes
}

// wait releases the lock until the mailbox changes or ctx ends.
func (m *Mailbox[T]) wait(ctx context.Context, changed *sync.Cond) error {
	if err := context.Cause(ctx); err != nil {
		return err
	}
	stop := context.AfterFunc(ctx, func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		changed.Broadcast()
	})
	changed.Wait()
	stop()
	return nil
}

func (m *Mailbox[T]) push(l queued[T]) {
	if m.count == len(m.ring) {
		m.grow()
	}
	m.ring[(m.head+m.count)%len(m.ring)] = l
	m.count++
	m.bytes += l.size
}

func (m *Mailbox[T]) pop() queued[T] {
	l := m.ring[m.head]
	m.ring[m.head] = queued[T]{}
	m.head = (m.head + 1) % len(m.ring)
	m.count--
	m.bytes -= l.size
	return l
}

// grow doubles the ring, up to Length: most mailboxes stay short.
func (m *Mailbox[T]) grow() {
	ring := make([]queued[T], min(m.cfg.Length, max(8, 2*len(m.ring))))
	for i := range m.count {
		ring[i] = m.ring[(m.head+i)%len(m.ring)]
	}
	m.ring, m.head = ring, 0
}
