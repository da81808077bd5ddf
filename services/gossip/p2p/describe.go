package p2p

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/event"
	"github.com/libp2p/go-libp2p/core/network"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/peer"
)

// location is what libp2p finds out about this host's place in the network.
type location struct {
	mu           sync.Mutex
	udp, tcp     contract.NATType
	reachability contract.Reachability
}

var natTypes = map[network.NATDeviceType]contract.NATType{
	network.NATDeviceTypeEndpointIndependent: contract.NATCone,
	network.NATDeviceTypeEndpointDependent:   contract.NATSymmetric,
}

var reachabilities = map[network.Reachability]contract.Reachability{
	network.ReachabilityPublic: contract.Public, network.ReachabilityPrivate: contract.Private,
}

func (l *location) update(e any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch e := e.(type) {
	case event.EvtNATDeviceTypeChanged:
		if e.TransportProtocol == network.NATTransportTCP {
			l.tcp = natTypes[e.NatDeviceType]
		} else {
			l.udp = natTypes[e.NatDeviceType]
		}
	case event.EvtLocalReachabilityChanged:
		l.reachability = reachabilities[e.Reachability]
	}
}

// get returns the types of the NAT for UDP and TCP, and the reachability.
func (l *location) get() (udp, tcp contract.NATType, r contract.Reachability) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.udp, l.tcp, l.reachability
}

// subscribeToLocation returns a function that follows the events about the host's location until ctx ends.
func (h *Host) subscribeToLocation() (follow func(context.Context), err error) {
	events, err := h.libp2p.EventBus().Subscribe([]any{
		new(event.EvtNATDeviceTypeChanged), new(event.EvtLocalReachabilityChanged),
	})
	if err != nil {
		return nil, fmt.Errorf("events of libp2p: %w", err)
	}
	return func(ctx context.Context) {
		defer func() { _ = events.Close() }()
		for {
			select {
			case <-ctx.Done():
				return
			case e := <-events.Out():
				h.location.update(e)
			}
		}
	}, nil
}

// Describe implements gossip.Network.
func (h *Host) Describe() contract.HostReply {
	out := contract.HostReply{
		ID: h.ID(), Listen: texts(h.libp2p.Network().ListenAddresses()), Known: texts(h.libp2p.Addrs()),
		DHTServer: slices.Contains(h.libp2p.Mux().Protocols(), peer.DHTProtocol),
		Traffic:   h.activity.protocolTraffic(),
	}
	out.NATUDP, out.NATTCP, out.Reachability = h.location.get()
	for _, p := range h.libp2p.Network().Peers() {
		if described := h.describePeer(p); len(described.Connections) > 0 {
			out.Peers = append(out.Peers, described)
		}
	}
	return out
}

func texts(all []multiaddr.Multiaddr) []string {
	out := make([]string, len(all))
	for i, a := range all {
		out[i] = a.String()
	}
	slices.Sort(out)
	return out
}

func (h *Host) describePeer(p libpeer.ID) contract.HostPeer {
	out := contract.HostPeer{ID: p.String(), Rules: h.rulesOf(p).String()}
	punched := h.activity.describePeer(p, &out)
	for _, c := range h.libp2p.Network().ConnsToPeer(p) {
		s := c.Stat()
		out.Connections = append(out.Connections, contract.HostConnection{
			Address: c.RemoteMultiaddr().String(), Age: time.Since(s.Opened),
			Outbound: s.Direction == network.DirOutbound, Relayed: s.Limited, Punched: punched && !s.Limited,
		})
	}
	is := func(b libpeer.AddrInfo) bool { return b.ID == p }
	if slices.ContainsFunc(h.direct, is) {
		out.Tags = append(out.Tags, contract.PeerDirect)
	}
	if slices.ContainsFunc(h.bootnodes, is) {
		out.Tags = append(out.Tags, contract.PeerBootnode)
	}
	return out
}

// rulesOf returns what a peer has announced with identify.
func (h *Host) rulesOf(p libpeer.ID) peer.Rules {
	stored, _ := h.libp2p.Peerstore().Get(p, "ProtocolVersion") // it is missing until identify has ended
	text, _ := stored.(string)
	return peer.ParseRules(text)
}

// describePeer adds what was exchanged with a peer, and reports whether its connection goes through
// NATs.
func (a *activity) describePeer(p libpeer.ID, out *contract.HostPeer) (punched bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	c := a.peers[p]
	if c == nil {
		return false
	}
	out.Client = c.client
	out.Server = c.server
	out.Traffic = c.describe()
	return c.punched
}

// protocolTraffic returns the traffic of each protocol, and of contract.TotalTraffic.
func (a *activity) protocolTraffic() map[string]contract.Traffic {
	a.mu.Lock()
	defer a.mu.Unlock()
	out := make(map[string]contract.Traffic, len(a.protocols))
	for id, t := range a.protocols {
		out[string(id)] = t.describe()
	}
	return out
}
