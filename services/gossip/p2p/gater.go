package p2p

import (
	"net/netip"
	"sync"

	"github.com/libp2p/go-libp2p/core/connmgr"
	"github.com/libp2p/go-libp2p/core/control"
	"github.com/libp2p/go-libp2p/core/network"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"

	"github.com/smeshery/smeshery/pkg/peer"
)

// gater decides which connections are made (spec 08 §2.6).
type gater struct {
	limits  peer.ConnectionLimits
	direct  map[libpeer.ID]bool
	blocked *blocklist
	floods  *floods
	bans    bans
	// blockedNetworks are not dialled.
	blockedNetworks []netip.Prefix
	// listening is closed when the host has opened its ports, or has failed to.
	listening chan struct{}
	// ready is closed when the host serves its peers. Connections are accepted then.
	ready  chan struct{}
	opened sync.Once
	// network counts the peers; it is set before listening is closed.
	network network.Network
}

var _ connmgr.ConnectionGater = (*gater)(nil)

func (g *gater) peers() int { return len(g.network.Peers()) }

// admits reports whether connections to a peer are allowed.
func (g *gater) admits(p libpeer.ID) bool {
	return !g.blocked.contains(p) && !g.floods.excludes(p, g.floods.now()) && !g.bans.contains(p, g.floods.now())
}

// InterceptPeerDial waits for the ports, because libp2p dials static relays as soon as it exists. From a connection
// with another port, a host behind a NAT would never learn its public address, and so could punch no hole.
func (g *gater) InterceptPeerDial(p libpeer.ID) bool {
	<-g.listening
	return g.admits(p) && g.limits.MayDial(g.peers(), g.direct[p])
}

func (g *gater) InterceptAddrDial(p libpeer.ID, address multiaddr.Multiaddr) bool {
	return g.InterceptPeerDial(p) && (g.direct[p] || peer.Dialable(address.String(), g.blockedNetworks))
}

func (g *gater) open() { g.opened.Do(func() { close(g.ready) }) }

// InterceptAccept leaves the limit to InterceptSecured if the connection may come from a direct peer.
func (g *gater) InterceptAccept(network.ConnMultiaddrs) bool {
	<-g.ready
	return len(g.direct) > 0 || g.limits.MayAccept(g.peers())
}

func (g *gater) InterceptSecured(d network.Direction, p libpeer.ID, _ network.ConnMultiaddrs) bool {
	if !g.admits(p) {
		return false
	}
	unlimited := d == network.DirOutbound || g.direct[p]
	return unlimited || g.limits.MayAccept(g.peers())
}

func (g *gater) InterceptUpgraded(network.Conn) (bool, control.DisconnectReason) { return true, 0 }
