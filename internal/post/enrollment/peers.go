package enrollment

import (
	"context"
	"crypto/tls"
	"errors"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/platform/version"
)

// peerCheckInterval is how often a connection between two workers checks that its peer is still listed.
const peerCheckInterval = time.Second

// ErrUnknownPeer means that the other side of a connection between two workers is not among the Peers.
var ErrUnknownPeer = errors.New("the node does not know the other worker's key for that role")

// Peers has the fingerprints of the keys that a worker accepts from other workers. Each value is the id of the token
// with which that peer has joined, which a renewal does not change.
type Peers map[string]string

// Trust is what a worker fetches from its node every few seconds.
type Trust struct {
	// CA is the CAName of the current CA.
	CA    string `json:"ca"`
	Peers Peers  `json:"peers"`
	// ScryptN is the scrypt cost of the network's labels.
	ScryptN uint64 `json:"scryptN"`
}

// TrustOf returns whom the workers of a role must trust.
func (r *Registry) TrustOf(role string) Trust {
	r.mu.Lock()
	defer r.mu.Unlock()
	ca := r.currentCA().Cert
	trust := Trust{CA: CAName(ca)}
	switch role {
	case contract.StorageRole:
		trust.Peers = r.list.keysOf(contract.GPURole)
	case contract.GPURole:
		trust.Peers = r.list.keysOf(contract.StorageRole)
		trust.Peers[mtls.Fingerprint(ca)] = NodeName
	}
	return trust
}

func (l list) keysOf(role string) Peers {
	peers := make(Peers)
	for _, w := range l.workers() {
		if w.Role == role {
			entry := l.of(w)
			peers[entry.Key] = entry.JoinedWith
			peers[entry.NextKey] = entry.JoinedWith
		}
	}
	delete(peers, "")
	return peers
}

// Store replaces the peers in a worker's data directory.
func (p Peers) Store(dir string) error { return writeJSON(filepath.Join(dir, peersFile), p) }

// Store updates a worker's data directory. The cost is first, so that no peer is accepted without it.
func (t Trust) Store(dir string) error {
	if err := writeJSON(filepath.Join(dir, scryptFile), t.ScryptN); err != nil {
		return err
	}
	return t.Peers.Store(dir)
}

// LoadScryptN returns the Trust.ScryptN in a worker's data directory; 0 if there is none.
func LoadScryptN(dir string) (n uint64, _ error) {
	err := readJSON(filepath.Join(dir, scryptFile), &n)
	return n, err
}

func loadPeers(dir string) (peers Peers, _ error) {
	err := readJSON(filepath.Join(dir, peersFile), &peers)
	return peers, err
}

// Side is tls.Client or tls.Server.
type Side func(net.Conn, *tls.Config) *tls.Conn

// PeerConn is a connection between two workers.
type PeerConn interface {
	net.Conn
	// Peer identifies the other worker by its value in Peers. The name in its certificate is not verified.
	Peer() string
}

// SecurePeer runs mutual TLS between two workers of one release, with the files in a worker's data directory. The
// connection closes itself when the peer is no longer listed. After an error, the caller must close raw.
func SecurePeer(ctx context.Context, raw net.Conn, side Side, dir string) (PeerConn, error) {
	own, err := LoadCredentials(dir)
	if err != nil {
		return nil, err
	}
	c := &peerConn{dir: dir}
	c.Conn = side(raw, &tls.Config{
		Certificates: []tls.Certificate{own.Certificate}, ClientAuth: tls.RequireAnyClientCert,
		MinVersion: tls.VersionTLS13, NextProtos: []string{version.Protocol()}, SessionTicketsDisabled: true,
		InsecureSkipVerify: true, //nolint:gosec // VerifyConnection accepts only listed keys, which is stricter
		VerifyConnection:   c.identify,
	})
	if err := mtls.Handshake(ctx, c.Conn); err != nil {
		return nil, err
	}
	time.AfterFunc(peerCheckInterval, c.checkListed)
	return c, nil
}

type peerConn struct {
	*tls.Conn
	dir string
	// peer is a value of Peers.
	peer   string
	closed atomic.Bool
}

func (c *peerConn) identify(state tls.ConnectionState) error {
	peers, err := loadPeers(c.dir)
	if err != nil {
		return err
	}
	c.peer = peers[mtls.Fingerprint(state.PeerCertificates[0])]
	if c.peer == "" {
		return ErrUnknownPeer
	}
	return nil
}

// checkListed repeats itself until the connection is closed. An unreadable file revokes nothing.
func (c *peerConn) checkListed() {
	if c.closed.Load() {
		return
	}
	peers, err := loadPeers(c.dir)
	isListed := slices.Contains(slices.Collect(maps.Values(peers)), c.peer)
	if err == nil && !isListed {
		_ = c.Close()
		return
	}
	time.AfterFunc(peerCheckInterval, c.checkListed)
}

// Peer implements PeerConn.
func (c *peerConn) Peer() string { return c.peer }

// Close implements net.Conn.
func (c *peerConn) Close() error {
	c.closed.Store(true)
	return c.Conn.Close()
}
