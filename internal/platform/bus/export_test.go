package bus

import (
	"context"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Garbled returns an endpoint that sends body as its request.
func Garbled[Req, Rep any](e contract.Endpoint[Req, Rep], body []byte) contract.Endpoint[Req, Rep] {
	e.Request.Encode = func(*Req) ([]byte, error) { return body, nil }
	return e
}

// Waiting returns the number of queued messages of a subject.
func (c *Conn) Waiting(subject string) int { return c.metrics.queues()[subject].length }

// Oldest returns the age of the oldest queued message of a subject.
func (c *Conn) Oldest(subject string) time.Duration { return c.metrics.queues()[subject].oldest }

// Raw returns a NATS connection with a service's key, without the checks of Conn.
func Raw(cfg Config) (*nats.Conn, error) {
	return cfg.dial(nats.CustomInboxPrefix(contract.InboxOf(cfg.Service)))
}

// WithProtocol lets a raw connection pass for this release.
var WithProtocol = withProtocol

// Sent returns the number of messages that the connection has sent.
func (c *Conn) Sent() uint64 { return c.nc.Stats().OutMsgs }

// SlowLogin has each login of a service take some time.
func (s *Server) SlowLogin(service string, delay time.Duration) {
	s.keys[service] = slowKey{s.keys[service], delay}
}

type slowKey struct {
	nkeys.KeyPair
	delay time.Duration
}

func (k slowKey) Sign(nonce []byte) ([]byte, error) {
	_ = actor.Sleep(context.Background(), k.delay)
	return k.KeyPair.Sign(nonce)
}

// Client returns the connection's client of NATS.
func (c *Conn) Client() *nats.Conn { return c.nc }
