package dialer

import (
	"crypto/tls"
	"net/http"
	"sync"
	"time"
)

const (
	// poolLifetime is how long connections are reused. A client that polls would otherwise stay with a replaced server
	// for as long as that server replies, because only a new connection resolves the name.
	poolLifetime = time.Minute
	// pingTimeout is the silence after which a connection of HTTP/2 is probed, and the time for the reply.
	pingTimeout = 10 * time.Second
)

// HTTP replaces http.DefaultClient in services.
var HTTP = &http.Client{Transport: new(Transport)}

// Transport is an http.RoundTripper that follows changes of DNS and of the system's CAs, and notices dead servers.
// It replaces its pools of connections, while running requests continue. The zero value is ready for use.
type Transport struct {
	// Configure changes the settings of each new pool; optional.
	Configure func(*http.Transport)

	mu sync.Mutex
	// Reading the CAs takes milliseconds, which requests without TLS need not spend.
	plain, secure pool
}

// pool has the connections of one period.
type pool struct {
	transport *http.Transport
	expires   time.Time
	// bundle is the state of the system's CAs when the pool was created.
	bundle bundle
}

// RoundTrip implements http.RoundTripper.
func (t *Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	return t.current(r.URL.Scheme).RoundTrip(r)
}

// CloseIdleConnections is called by the method of http.Client with that name.
func (t *Transport) CloseIdleConnections() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.plain.closeIdle()
	t.secure.closeIdle()
}

func (t *Transport) current(scheme string) *http.Transport {
	p := &t.plain
	var cas bundle
	if scheme == "https" {
		p = &t.secure
		cas = systemBundle()
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if time.Now().After(p.expires) || p.bundle != cas {
		p.closeIdle()
		*p = pool{transport: t.newTransport(cas), expires: time.Now().Add(poolLifetime), bundle: cas}
	}
	return p.transport
}

func (t *Transport) newTransport(cas bundle) *http.Transport {
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.DialContext = New().DialContext
	transport.HTTP2 = &http.HTTP2Config{SendPingTimeout: pingTimeout, PingTimeout: pingTimeout}
	transport.TLSClientConfig = &tls.Config{RootCAs: cas.readRoots(), MinVersion: tls.VersionTLS12}
	if t.Configure != nil {
		t.Configure(transport)
	}
	return transport
}

func (p *pool) closeIdle() {
	if p.transport != nil {
		p.transport.CloseIdleConnections()
	}
}
