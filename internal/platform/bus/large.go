package bus

import (
	"bytes"
	"context"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// MaxMessage is the size of the largest body of a request or a reply: 2^20 ids and a little more.
const MaxMessage = 33 << 20

// referenceHeader has the reference of a body above MaxInline.
const referenceHeader = "Smeshery-Reference"

func checkSize(size int64) error {
	if size > MaxMessage {
		return Errorf(TooLarge, "%d bytes, expected at most %d", size, MaxMessage)
	}
	return nil
}

// offerBody replaces the body of a message, which is above MaxInline, by a reference.
func (c *Conn) offerBody(reader string, m *nats.Msg, sent func()) (withdraw func(), _ error) {
	if err := checkSize(int64(len(m.Data))); err != nil {
		return nil, err
	}
	text, withdraw, err := c.offer(reader, bytes.NewReader(m.Data), sent)
	if err != nil {
		return nil, err
	}
	if m.Header == nil {
		m.Header = nats.Header{}
	}
	m.Header[referenceHeader] = []string{text}
	m.Data = nil
	return withdraw, nil
}

// openBody returns the body that a message has by reference.
func (c *Conn) openBody(ctx context.Context, m *nats.Msg) (Content, error) {
	body, err := c.Open(ctx, firstHeader(m.Header, referenceHeader))
	if err != nil {
		return nil, err
	}
	if body.Size() <= MaxInline { // the limit on arriving bytes would allow millions of these
		return nil, Errorf(BadRequest, "reference to only %d bytes", body.Size())
	}
	return body, checkSize(body.Size())
}

func byReference(m *nats.Msg) bool { return firstHeader(m.Header, referenceHeader) != "" }

// readReply returns the body of a reply.
func (c *Conn) readReply(ctx context.Context, m *nats.Msg) ([]byte, error) {
	if !byReference(m) {
		return m.Data, nil
	}
	body, err := c.openBody(ctx, m)
	if err != nil {
		return nil, err
	}
	data := make([]byte, body.Size())
	_, err = body.ReadAt(data, 0)
	return data, err
}

// offerReply offers a large reply for as long as a request may take. Drain waits for the caller, but no worker does.
func (s *Subscription) offerReply(in *inbound, m *nats.Msg) error {
	unread, sent := context.WithTimeout(s.ctx, min(time.Until(in.deadline), s.conn.timeout))
	withdraw, err := s.conn.offerBody(strings.Split(in.msg.Reply, ".")[1], m, sent) // allowed has checked the inbox
	if err != nil {
		sent()
		return err
	}
	time.AfterFunc(s.conn.timeout, withdraw) // not earlier: another replica may have requested the last piece
	s.workers.Spawn(func() { <-unread.Done() })
	return nil
}

// receiveLarge adds a request to the queue when its body has arrived. No worker waits for that, so that a sender
// that is gone delays no other request. Bodies on their way may have as many bytes as the queue.
func (s *Subscription) receiveLarge(in *inbound) {
	ctx, cancel := context.WithTimeout(s.ctx, min(time.Until(in.deadline), s.conn.timeout))
	body, err := s.conn.openBody(ctx, in.msg)
	if err != nil {
		cancel()
		s.fail(in, asError(err))
		return
	}
	actor.Detach(func() error {
		defer s.arriving.Add(-body.Size())
		if s.arriving.Add(body.Size()) > int64(s.queue.Bytes) {
			return &Error{Code: Busy, Text: "too many large requests are arriving"}
		}
		in.msg.Data = make([]byte, body.Size())
		if _, err := body.ReadAt(in.msg.Data, 0); err != nil {
			return err
		}
		s.enqueue(in)
		return nil
	}, func(err error) {
		cancel()
		if err != nil {
			s.fail(in, asError(err))
		}
	})
}
