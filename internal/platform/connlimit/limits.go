package connlimit

import (
	"errors"
	"time"
)

// Limits of one listener.
type Limits struct {
	// Connections is the maximum number of accepted connections. Twice as many may wait for
	// their first request.
	Connections int
	// PerAddress is the maximum number for one IPv4 address, or one /64 of IPv6.
	PerAddress int
	// FirstRequest is the timeout for the first complete request of a connection.
	FirstRequest time.Duration
	// Request is the timeout for receiving a request.
	Request time.Duration
	// Incomplete is the maximum size of all incomplete requests together, in bytes.
	Incomplete int64
	// ServerFirst is set if there are calls in which the server sends the first message: then
	// the headers of a request are enough to accept the connection.
	ServerFirst bool
}

// DefaultLimits returns the limits for public ports.
func DefaultLimits() Limits {
	return Limits{
		Connections: 4096, PerAddress: 2048, FirstRequest: time.Minute, Request: 15 * time.Second, Incomplete: 64 << 20,
	}
}

// Validate returns an error for invalid limits.
func (l Limits) Validate() error {
	if l.Connections <= 0 || l.PerAddress <= 0 {
		return errors.New("numbers of connections must be positive")
	}
	if l.FirstRequest <= 0 || l.Request <= 0 || l.Incomplete <= 0 {
		return errors.New("limits of incomplete requests must be positive")
	}
	return nil
}
