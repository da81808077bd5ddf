package bus

import (
	"context"
	"slices"
	"strconv"
	"sync"

	"github.com/nats-io/nats.go"

	"github.com/smeshery/smeshery/internal/contract"
)

// Memory is a bus without NATS, for the simulation: sockets are outside of the virtual time of
// testing/synctest (docs/development/testing.md). It has requests and notifications for one replica of each service,
// and no wildcards.
type Memory struct {
	mu      sync.Mutex
	subs    map[string][]*Subscription // a slice is replaced, never changed
	replies map[string]chan *nats.Msg
	// listeners has one function for a subject.
	listeners map[string]func(*nats.Msg)
	serial    uint64
}

// NewMemory returns a bus without connections.
func NewMemory() *Memory {
	return &Memory{
		subs: make(map[string][]*Subscription), replies: make(map[string]chan *nats.Msg),
		listeners: make(map[string]func(*nats.Msg)),
	}
}

// Connect returns the connection of a service.
func (b *Memory) Connect(service string, deps Deps) (*Conn, error) {
	c, err := newConn(Config{Service: service}, deps)
	if err != nil {
		return nil, err
	}
	c.link = memoryTransport{b, c}
	return c, nil
}

// memoryTransport implements transport.
type memoryTransport struct {
	*Memory
	conn *Conn
}

func (t memoryTransport) request(ctx context.Context, m *nats.Msg) (*nats.Msg, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	reply := make(chan *nats.Msg, 1)
	t.mu.Lock()
	t.serial++
	m.Reply = contract.InboxOf(t.conn.service) + "." + strconv.FormatUint(t.serial, 10)
	t.replies[m.Reply] = reply
	subs := t.subs[m.Subject]
	t.mu.Unlock()
	defer func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		delete(t.replies, m.Reply)
	}()
	if len(subs) == 0 {
		return nil, nats.ErrNoResponders
	}
	subs[0].receive(m)
	select {
	case r := <-reply:
		return r, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (t memoryTransport) send(m *nats.Msg) error {
	t.mu.Lock()
	reply := t.replies[m.Subject]
	subs := t.subs[m.Subject]
	listener := t.listeners[m.Subject]
	delete(t.replies, m.Subject)
	t.mu.Unlock()
	if reply != nil {
		reply <- m
	}
	if listener != nil {
		listener(m)
	}
	for _, s := range subs {
		s.receive(m)
	}
	return nil
}

func (t memoryTransport) subscribe(s *Subscription, _ string) (interest, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.subs[s.subject] = append(slices.Clip(t.subs[s.subject]), s)
	return memoryInterest{t.Memory, s}, nil
}

func (t memoryTransport) listen(subject string, receive func(*nats.Msg)) (func(), error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.listeners[subject] = receive
	return func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		delete(t.listeners, subject)
	}, nil
}

func (memoryTransport) ready() error { return nil }

func (memoryTransport) close() {}

type memoryInterest struct {
	*Memory
	sub *Subscription
}

func (i memoryInterest) leave(context.Context) { i.end() }

func (i memoryInterest) end() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.subs[i.sub.subject] = slices.DeleteFunc(slices.Clone(i.subs[i.sub.subject]),
		func(s *Subscription) bool { return s == i.sub })
}
