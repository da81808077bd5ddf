package workerport

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/post/enrollment"
)

// renewalInterval is how often a connected worker looks at the age of its certificate.
const renewalInterval = time.Hour

// ErrOtherNode means that the listener at an address is not of the node that has invited the worker.
var ErrOtherNode = errors.New("it belongs to another node than the one that has invited this worker")

// Client connects a storage worker with its node. It implements bus.Proxy.
type Client struct {
	connection
	dir         string
	log         *slog.Logger
	credentials atomic.Pointer[enrollment.Credentials]
}

// NewClient returns a client with the credentials in a worker's data directory. It connects when it is used.
func NewClient(address, dir string, log *slog.Logger) (*Client, error) {
	credentials, err := enrollment.LoadCredentials(dir)
	if err != nil {
		return nil, err
	}
	c := &Client{dir: dir, log: log}
	c.credentials.Store(credentials)
	latest := func() *tls.Certificate { return &c.credentials.Load().Certificate }
	c.connection = connect(address, latest, credentials.Trusts)
	return c, nil
}

// Join gets credentials for a token, and stores them in a worker's data directory.
func Join(ctx context.Context, address string, token enrollment.Token, dir string) (*enrollment.Credentials, error) {
	key, err := enrollment.JoiningKey(dir)
	if err != nil {
		return nil, err
	}
	c := connect(address, func() *tls.Certificate { return &key }, token.Names)
	defer c.Close()
	chain, err := c.exchange(ctx, http.MethodPost, pathJoin, []byte(token.String()))
	if err != nil {
		return nil, err
	}
	return enrollment.StoreCredentials(dir, key.PrivateKey, chain)
}

// Settings returns the network's settings.
func (c *Client) Settings(ctx context.Context) ([]byte, error) {
	return c.exchange(ctx, http.MethodGet, pathSettings, nil)
}

// Request implements bus.Proxy.
func (c *Client) Request(ctx context.Context, subject string, body []byte) ([]byte, error) {
	return c.exchange(ctx, http.MethodPost, pathRequests+subject, body)
}

// Follow implements bus.Proxy. It also renews the certificate when that is due.
func (c *Client) Follow(ctx context.Context, connected func(), receive func(subject string, body []byte)) error {
	stream, err := c.open(ctx, http.MethodGet, pathNotifications, nil)
	if err != nil {
		return err
	}
	defer stream.Close()
	renewals, renewing := actor.NewGroup(ctx)
	defer renewals.Stop()
	renewals.Spawn(func() { c.keepRenewed(renewing) })
	connected()
	from := bufio.NewReader(stream)
	for {
		subject, body, err := readNotification(from)
		if err != nil {
			return c.unavailable(err)
		}
		receive(subject, body)
	}
}

func (c *Client) keepRenewed(ctx context.Context) {
	for ctx.Err() == nil {
		if err := c.renewIfDue(ctx); err != nil && ctx.Err() == nil {
			c.log.Warn("renewing the worker's certificate failed; retrying", "err", err)
		}
		_ = actor.Sleep(ctx, renewalInterval) // the loop checks ctx
	}
}

func (c *Client) renewIfDue(ctx context.Context) error {
	old := c.credentials.Load()
	if !old.NeedsRenewal(time.Now()) {
		return nil
	}
	chain, err := c.exchange(ctx, http.MethodPost, pathRenew, nil)
	if err != nil {
		return err
	}
	renewed, err := enrollment.StoreCredentials(c.dir, old.PrivateKey, chain)
	if err != nil {
		return err
	}
	c.credentials.Store(renewed)
	c.log.Info("certificate of the worker renewed", "expires", renewed.Leaf.NotAfter)
	return nil
}

// connection is the HTTP client for one listener.
type connection struct {
	address   string
	transport *http.Transport
}

// connect returns a connection that shows a certificate, and accepts only a listener of one CA.
func connect(address string, own func() *tls.Certificate, isCA func(*x509.Certificate) bool) connection {
	config := &tls.Config{
		MinVersion:           tls.VersionTLS13,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return own(), nil },
		InsecureSkipVerify:   true, //nolint:gosec // VerifyConnection does that, with the CA from the chain
		VerifyConnection: func(state tls.ConnectionState) error {
			return verifyListener(state.PeerCertificates, isCA)
		},
	}
	return connection{address: address, transport: &http.Transport{
		TLSClientConfig: config, Protocols: http2Only(), HTTP2: http2Config(), MaxConnsPerHost: 1,
		DialContext: (&net.Dialer{Timeout: handshakeTimeout}).DialContext, TLSHandshakeTimeout: handshakeTimeout,
	}}
}

func verifyListener(chain []*x509.Certificate, isCA func(*x509.Certificate) bool) error {
	ca := chain[len(chain)-1]
	if !isCA(ca) {
		return ErrOtherNode
	}
	options := x509.VerifyOptions{DNSName: enrollment.NodeName, Roots: x509.NewCertPool()}
	options.Roots.AddCert(ca)
	_, err := chain[0].Verify(options)
	return err
}

// Close closes the connection, once it has no open request.
func (c connection) Close() { c.transport.CloseIdleConnections() }

// exchange returns the whole reply to a request. Without a deadline of its own, it takes at most requestTimeout.
func (c connection) exchange(ctx context.Context, method, path string, body []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	stream, err := c.open(ctx, method, path, body)
	if err != nil {
		return nil, err
	}
	defer stream.Close()
	reply, err := io.ReadAll(io.LimitReader(stream, maxMessage+1))
	if err != nil {
		return nil, c.unavailable(err)
	}
	if len(reply) > maxMessage {
		return nil, bus.Errorf(bus.TooLarge, "the reply to %s has more than %d bytes", path, maxMessage)
	}
	return reply, nil
}

// open sends a request, and returns the body of its reply. Each error is a *bus.Error.
func (c connection) open(ctx context.Context, method, path string, body []byte) (io.ReadCloser, error) {
	request, err := http.NewRequestWithContext(ctx, method, "https://"+c.address+path, bytes.NewReader(body))
	if err != nil {
		return nil, c.unavailable(err)
	}
	response, err := c.transport.RoundTrip(request)
	if err != nil {
		return nil, c.unavailable(err)
	}
	if response.StatusCode == http.StatusOK {
		return response.Body, nil
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(response.Body, maxNotification)) // the code is enough
	code := bus.Code(response.Header.Get(codeHeader))
	if code == "" { // the node has an older release
		return nil, c.unavailable(fmt.Errorf("%s: %s", path, response.Status))
	}
	return nil, &bus.Error{Code: code, Text: strings.TrimSpace(string(text))}
}

func (c connection) unavailable(err error) error {
	return bus.Errorf(bus.Unavailable, "the node's --worker-listener at %s: %v", c.address, err)
}
