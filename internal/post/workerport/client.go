package workerport

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/tracing"
	"github.com/smeshery/smeshery/internal/post/enrollment"
)

// ErrOtherNode means that the listener at an address is not of the node that has invited the worker.
var ErrOtherNode = errclass.New(errclass.OtherNode,
	"its certificate is not from the node that invited this worker")

// Client connects a worker with its node. It implements workqueue.Queue.
type Client struct {
	*connection
	turns *turns
}

// NewClient returns a client for the addresses of a node's replicas, which are separated by commas. For each
// connection, it reads the credentials in a worker's data directory.
func NewClient(addresses, dir string) *Client {
	currentTLS := func() (*tls.Config, error) {
		credentials, err := enrollment.LoadCredentials(dir)
		if err != nil {
			return nil, err
		}
		return clientTLS(credentials.Certificate, enrollment.CAName(credentials.CA)), nil
	}
	return &Client{connection: connect(addresses, currentTLS), turns: newTurns(sentPerMethod)}
}

// Settings returns the network's settings.
func (c *Client) Settings(ctx context.Context) ([]byte, error) {
	return c.exchange(ctx, request{method: http.MethodGet, path: pathSettings})
}

// connection is the HTTP client for one node.
type connection struct {
	addresses []string
	// root names the protocol at the beginning of each path.
	root      string
	tls       func() (*tls.Config, error)
	transport *http.Transport
	dials     atomic.Uint64
}

func connect(addresses string, config func() (*tls.Config, error)) *connection {
	c := &connection{addresses: strings.Split(addresses, ","), root: ownRoot(), tls: config}
	c.transport = &http.Transport{
		DialTLSContext: c.dial, Protocols: http2Only(), HTTP2: http2Config(), MaxConnsPerHost: 1,
	}
	return c
}

// dial tries each address once. It begins after the address of the last connection, whose replica may have failed.
func (c *connection) dial(ctx context.Context, network, _ string) (net.Conn, error) {
	config, err := c.tls()
	if err != nil {
		return nil, err
	}
	dialer := tls.Dialer{NetDialer: &net.Dialer{Timeout: handshakeTimeout}, Config: config}
	var failures []error
	for range c.addresses {
		earlierDials := c.dials.Add(1) - 1
		address := c.addresses[earlierDials%uint64(len(c.addresses))]
		conn, err := dialer.DialContext(ctx, network, address)
		if err == nil {
			return conn, nil
		}
		failures = append(failures, err)
	}
	return nil, errors.Join(failures...)
}

// clientTLS shows a certificate, and accepts only a listener of one CA.
func clientTLS(own tls.Certificate, caName string) *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13, NextProtos: []string{"h2"}, ServerName: caName,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &own, nil },
		InsecureSkipVerify:   true, //nolint:gosec // VerifyConnection does that, with the CA from the chain
		VerifyConnection: func(state tls.ConnectionState) error {
			return verifyListener(state.PeerCertificates, caName)
		},
	}
}

func verifyListener(chain []*x509.Certificate, caName string) error {
	ca := chain[len(chain)-1]
	if enrollment.CAName(ca) != caName {
		return fmt.Errorf("%w, but from the issuer %.80q", ErrOtherNode, ca.Issuer.CommonName)
	}
	options := x509.VerifyOptions{DNSName: enrollment.NodeName, Roots: x509.NewCertPool()}
	options.Roots.AddCert(ca)
	_, err := chain[0].Verify(options)
	return err
}

// Close closes the connection, once it has no open request.
func (c *connection) Close() { c.transport.CloseIdleConnections() }

// request is an HTTP request to the node. secret is that of the worker's process; optional.
type request struct {
	method, path, secret string
	body                 []byte
}

// exchange returns the whole reply to a request. Without a deadline of its own, it takes at most requestTimeout.
func (c *connection) exchange(ctx context.Context, r request) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	stream, err := c.open(ctx, r)
	if err != nil {
		return nil, err
	}
	defer stream.Close()
	reply, err := io.ReadAll(io.LimitReader(stream, maxMessage+1))
	if err != nil {
		return nil, c.unavailable(err)
	}
	if len(reply) > maxMessage {
		return nil, bus.Errorf(bus.TooLarge, "the reply to %s has more than %d bytes", r.path, maxMessage)
	}
	return reply, nil
}

// open sends a request, and returns the body of its reply. Each error is a *bus.Error.
func (c *connection) open(ctx context.Context, r request) (io.ReadCloser, error) {
	url := "https://" + enrollment.NodeName + c.root + r.path
	sent, err := http.NewRequestWithContext(ctx, r.method, url, bytes.NewReader(r.body))
	if err != nil {
		return nil, c.unavailable(err)
	}
	sent.Header.Set(secretHeader, r.secret)
	if traceparent := tracing.Traceparent(ctx); traceparent != "" {
		sent.Header.Set(tracing.Header, traceparent)
	}
	response, err := c.transport.RoundTrip(sent)
	if err != nil {
		return nil, c.unavailable(err)
	}
	if response.StatusCode == http.StatusOK {
		return response.Body, nil
	}
	defer response.Body.Close()
	return nil, errorIn(response)
}

// errorIn returns the error of a reply that is not OK.
func errorIn(response *http.Response) error {
	body, _ := io.ReadAll(io.LimitReader(response.Body, maxText)) // the code is enough
	text := strings.TrimSpace(string(body))
	code := bus.Code(response.Header.Get(codeHeader))
	switch {
	case code == "": // no listener of this protocol or of a later one omits it
		return bus.ProtocolError("", "the node", "this worker")
	case response.StatusCode == http.StatusNotFound:
		return bus.Errorf(bus.OtherProtocol, "%v", errclass.New(errclass.OtherProtocol, text))
	default:
		return &bus.Error{Code: code, Text: text}
	}
}

func (c *connection) unavailable(err error) error {
	return bus.Errorf(bus.Unavailable, "the node's --worker-listener at %s: %v", strings.Join(c.addresses, ","), err)
}
