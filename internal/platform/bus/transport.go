package bus

import (
	"context"

	"github.com/nats-io/nats.go"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// transport carries the messages of a connection: NATS, or a Memory. Queues, deadlines, encoding and
// permissions are the same with both.
type transport interface {
	request(ctx context.Context, m *nats.Msg) (*nats.Msg, error)
	// send sends a notification or a reply.
	send(m *nats.Msg) error
	// store publishes messages to their streams, and returns an error for each.
	store(ctx context.Context, messages []StreamMessage) []error
	// subscribe returns when s receives the messages of its subject.
	subscribe(s *Subscription, group string) (interest, error)
	// listen calls receive with each message of a subject, until stop is called.
	listen(subject string, receive func(*nats.Msg)) (stop func(), err error)
	ready() error
	close()
}

// interest is a subscription as its transport knows it.
type interest interface {
	// leave returns when the messages that are on their way are delivered, and no more follow.
	leave(ctx context.Context)
	// end drops them.
	end()
}

// natsTransport implements transport with the connection's NATS client.
type natsTransport struct{ *Conn }

func (c natsTransport) send(m *nats.Msg) error { return c.nc.PublishMsg(m) }

func (c natsTransport) listen(subject string, receive func(*nats.Msg)) (func(), error) {
	sub, err := c.nc.Subscribe(subject, func(m *nats.Msg) {
		if err := actor.Safely(func() error { receive(m); return nil }); err != nil {
			c.log.Error("receiving a message failed", telemetry.KeyErr, err)
		}
	})
	return func() { _ = sub.Unsubscribe() }, err // that fails only if it has ended
}

func (c natsTransport) subscribe(s *Subscription, group string) (interest, error) {
	sub, err := c.nc.QueueSubscribe(s.subject, group, s.receive)
	if err != nil {
		return nil, err
	}
	i := &natsInterest{nc: c.nc, sub: sub, left: make(chan struct{})}
	sub.SetClosedHandler(func(string) { close(i.left) })
	// receive is fast, so that few messages are pending in the client. The limits are for
	// bursts.
	err = sub.SetPendingLimits(s.queue.Length+1024, s.queue.Bytes+maxPayload)
	if err == nil {
		err = c.nc.FlushTimeout(c.timeout)
	}
	if err != nil {
		i.end()
		return nil, err
	}
	return i, nil
}

type natsInterest struct {
	nc   *nats.Conn
	sub  *nats.Subscription
	left chan struct{} // closed when NATS delivers no more
}

func (i *natsInterest) end() { _ = i.sub.Unsubscribe() }

// leave reconnects if the client did so during the drain. Such a client subscribes again, and then
// forgets the subscription: the server would send it requests for ever.
func (i *natsInterest) leave(ctx context.Context) {
	reconnects := i.nc.Stats().Reconnects
	if !i.nc.IsConnected() || i.sub.Drain() != nil {
		i.end()
		return
	}
	select {
	case <-i.left:
	case <-ctx.Done():
		i.end()
	}
	if i.nc.Stats().Reconnects != reconnects {
		_ = i.nc.ForceReconnect() // fails only if it is closed
	}
}
