package contract

import "fmt"

// Endpoint is a request-reply subject with the types of both messages.
type Endpoint[Req, Rep any] struct {
	subject string
	owner   string
	urgent  bool

	Request Form[Req]
	Reply   Form[Rep]
}

// Subject returns the NATS subject.
func (e Endpoint[Req, Rep]) Subject() string { return e.subject }

// Urgent reports whether a lost request would cost a layer or a task, so that the bus repeats it until it has a reply.
func (e Endpoint[Req, Rep]) Urgent() bool { return e.urgent }

// Owner returns the name of the service that serves it.
func (e Endpoint[Req, Rep]) Owner() string { return e.owner }

// Stream returns "": requests are not stored.
func (e Endpoint[Req, Rep]) Stream() string { return "" }

// Topic is a publish-subscribe subject with the type of its messages. If it belongs to a
// stream, JetStream stores them.
type Topic[M any] struct {
	subject string
	owner   string // publishes it
	stream  string // empty: best-effort

	Form Form[M]
}

// Subject returns the NATS subject.
func (t Topic[M]) Subject() string { return t.subject }

// Owner returns the name of the service that publishes it; empty for AllEvents.
func (t Topic[M]) Owner() string { return t.owner }

// Stream returns the name of the stream that stores its messages; empty for a best-effort
// notification.
func (t Topic[M]) Stream() string { return t.stream }

// Outgoing is an encoded message for the outbox.
type Outgoing struct {
	Subject string
	Body    []byte
}

// Outgoing encodes m for the outbox.
func (t Topic[M]) Outgoing(m M) (Outgoing, error) {
	body, err := t.Form.Encode(&m)
	if err != nil {
		return Outgoing{}, fmt.Errorf("encode %s: %w", t.subject, err)
	}
	return Outgoing{t.subject, body}, nil
}
