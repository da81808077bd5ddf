package mtls

import (
	"crypto/x509"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/credentials"
)

// trustInterval is how often a server checks that it still trusts the CA of a connected client.
const trustInterval = time.Minute

// LoadGRPC is Load for a gRPC server. Its clients stay connected for months, so it also closes a connection once the
// client's CA has been removed from the file. Otherwise a stolen key would outlive the rotation.
func (f Files) LoadGRPC() (credentials.TransportCredentials, error) {
	config, err := f.Load()
	if err != nil {
		return nil, err
	}
	return serverCredentials{TransportCredentials: credentials.NewTLS(config), caFile: f.CA}, nil
}

type serverCredentials struct {
	credentials.TransportCredentials
	caFile string
}

// ServerHandshake implements credentials.TransportCredentials.
func (s serverCredentials) ServerHandshake(raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	secure, info, err := s.TransportCredentials.ServerHandshake(raw)
	if err != nil {
		return nil, nil, err
	}
	c := &clientConn{Conn: secure, caFile: s.caFile}
	for _, cert := range slices.Concat(info.(credentials.TLSInfo).State.VerifiedChains...) {
		c.chainKeys = append(c.chainKeys, Fingerprint(cert))
	}
	time.AfterFunc(trustInterval, c.checkTrust)
	return c, info, nil
}

// clientConn is the connection of a client that has shown a valid certificate.
type clientConn struct {
	net.Conn
	caFile string
	// chainKeys has the fingerprints of the client's chain, which a CA keeps if it is renewed with the same key.
	chainKeys []string
	closed    atomic.Bool
}

// Close implements net.Conn.
func (c *clientConn) Close() error {
	c.closed.Store(true)
	return c.Conn.Close()
}

// checkTrust repeats itself until the connection is closed. An unreadable file revokes nothing.
func (c *clientConn) checkTrust() {
	if c.closed.Load() {
		return
	}
	trusted, err := readCertificates(c.caFile)
	if err == nil && !slices.ContainsFunc(trusted, c.hasInChain) {
		_ = c.Close()
		return
	}
	time.AfterFunc(trustInterval, c.checkTrust)
}

func (c *clientConn) hasInChain(ca *x509.Certificate) bool {
	return slices.Contains(c.chainKeys, Fingerprint(ca))
}
