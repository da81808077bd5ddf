package connlimit

import "time"

// Limits are the settings of each listener.
type Limits struct {
	// Connections is the maximum number of accepted connections. Twice as many may wait for their first request.
	Connections int `mapstructure:"connections"`
	// PerAddress is the maximum number for one IPv4 address, or one /64 of IPv6.
	PerAddress int `mapstructure:"connections-per-address"`
	// Request is the timeout for receiving a request.
	Request time.Duration `mapstructure:"request-timeout"`
	// TrustedProxies are the networks of reverse proxies, which name their clients in X-Forwarded-For.
	TrustedProxies []string `mapstructure:"trusted-proxies"`
}

// Options are Limits, and what depends on the protocol of a listener.
type Options struct {
	Limits
	// FirstRequest is the timeout for the first complete request of a connection; default a minute.
	FirstRequest time.Duration
	// Incomplete is the maximum size of all incomplete requests together, in bytes; default 64 MiB.
	Incomplete int64
	// ServerFirst is set if there are calls in which the server sends the first message: then
	// the headers of a request are enough to accept the connection.
	ServerFirst bool
	// Essential is set if the node needs the clients for its rewards. When files are short, other listeners give way.
	Essential bool
}
