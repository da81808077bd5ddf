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

// Topic is a publish-subscribe subject with the type of its messages, which may be lost.
type Topic[M any] struct {
	subject string
	owner   string // publishes it

	Form Form[M]
}

// Subject returns the NATS subject.
func (t Topic[M]) Subject() string { return t.subject }

// Owner returns the name of the service that publishes it; empty if several do.
func (t Topic[M]) Owner() string { return t.owner }

// Queued is a kind of message that waits in an outbox. Its subject is stored with it, and is no subject of NATS.
type Queued[M any] struct {
	subject string

	Form Form[M]
}

// Outgoing is an encoded message for the outbox.
type Outgoing struct {
	Subject string
	Body    []byte
}

// Outgoing encodes m for the outbox.
func (q Queued[M]) Outgoing(m M) (Outgoing, error) {
	body, err := q.Form.Encode(&m)
	if err != nil {
		return Outgoing{}, fmt.Errorf("encode %s: %w", q.subject, err)
	}
	return Outgoing{q.subject, body}, nil
}
