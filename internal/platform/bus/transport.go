package bus

import (
	"context"
	"sync"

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
	i := &natsInterest{nc: c.nc, of: s, group: group}
	err := i.join()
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
	nc    *nats.Conn
	of    *Subscription
	group string

	mu sync.Mutex
	// Once final is set, sub and left do not change.
	final bool
	sub   *nats.Subscription
	left  chan struct{} // closed when NATS delivers no more
}

func (i *natsInterest) join() (err error) {
	if i.sub, err = i.nc.QueueSubscribe(i.of.subject, i.group, i.of.receive); err != nil {
		return err
	}
	left := make(chan struct{})
	i.left = left
	i.sub.SetClosedHandler(func(string) { close(left) })
	// receive is fast, so that few messages are pending in the client. The limits are for
	// bursts.
	return i.sub.SetPendingLimits(i.of.queue.Length+1024, i.of.queue.Bytes+maxPayload)
}

// withdraw fails only if the connection is closed.
func (i *natsInterest) withdraw(withdrawn bool) {
	i.mu.Lock()
	defer i.mu.Unlock()
	switch {
	case i.final:
	case withdrawn:
		_ = i.sub.Unsubscribe()
	case !i.sub.IsValid():
		_ = i.join()
	}
}

// finalSubscription returns the subscription, which no other will follow.
func (i *natsInterest) finalSubscription() *nats.Subscription {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.final = true
	return i.sub
}

func (i *natsInterest) end() { _ = i.finalSubscription().Unsubscribe() }

// leave drains the subscription. If the client has reconnected during the drain, leave forces another reconnect: such a
// client subscribes again and then forgets the subscription, so the server would send it requests for ever.
func (i *natsInterest) leave(ctx context.Context) {
	reconnects := i.nc.Stats().Reconnects
	if !i.nc.IsConnected() || i.finalSubscription().Drain() != nil {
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
