package bus

import (
	"context"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/nats-io/nkeys"
	"github.com/prometheus/client_golang/prometheus"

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

// Unacknowledged returns the number of published messages that the client still awaits.
func (c *Conn) Unacknowledged() int { return c.js.PublishAsyncPending() }

// Sent returns the number of messages that the connection has sent.
func (c *Conn) Sent() uint64 { return c.nc.Stats().OutMsgs }

// PatientStreamMetrics is NewStreamMetrics that omits no stream of a slow server.
func PatientStreamMetrics(c *Conn) prometheus.Collector {
	m := NewStreamMetrics(c)
	m.(*streamMetrics).timeout = time.Minute
	return m
}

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

// Survives lets a test script the replies during an election.
var Survives = consumerSurvives

// Client returns the connection's client of NATS.
func (c *Conn) Client() *nats.Conn { return c.nc }

// JetStream returns the connection's client of JetStream.
func (c *Conn) JetStream() jetstream.JetStream { return c.js }
