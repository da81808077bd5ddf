package contract

import (
	"slices"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/smeshery/smeshery/pkg/codec"
)

// GossipReply describes the connection to the network.
type GossipReply struct {
	// Peers is the number of connected peers.
	Peers uint32
	// Synced: the node has processed the network's history, and participates: it votes and
	// publishes. It implies the two below.
	Synced bool
	// Listening: the node validates gossip, but may still lack messages of the last layers.
	Listening bool
	// ATXSynced: the node has the ATXs of past epochs, and validates new ones and malfeasance
	// proofs.
	ATXSynced bool
}

// GossipStatus returns the status of the connection to the network. It is read-only;
// services poll it.
func GossipStatus() Endpoint[None, GossipReply] {
	return Endpoint[None, GossipReply]{
		subject: "gossip.status", owner: GossipService,
		Request: none(), Reply: gossipReply(),
	}
}

// phaseHeader has what releases before the syncer do not know: the parts of Synced that a
// node has reached. Where it is missing, Synced implies them.
const phaseHeader = "Smeshery-Sync"

const (
	listening = "listening"
	atxSynced = "atxs"
)

func gossipReply() Form[GossipReply] {
	body := scale[GossipReply]()
	return Form[GossipReply]{
		Put: func(m *nats.Msg, r *GossipReply) error {
			if m.Header == nil {
				m.Header = make(nats.Header)
			}
			m.Header[phaseHeader] = []string{""}
			if r.Listening {
				m.Header.Add(phaseHeader, listening)
			}
			if r.ATXSynced {
				m.Header.Add(phaseHeader, atxSynced)
			}
			return body.Put(m, r)
		},
		Get: func(m *nats.Msg, r *GossipReply) error {
			if err := body.Get(m, r); err != nil {
				return err
			}
			phases, known := m.Header[phaseHeader]
			r.Listening = slices.Contains(phases, listening) || !known && r.Synced
			r.ATXSynced = slices.Contains(phases, atxSynced) || !known && r.Synced
			return nil
		},
	}
}

// Serialize implements codec.Serializer. Older releases read no further fields.
func (r *GossipReply) Serialize(c *codec.Coder) {
	c.U32(&r.Peers)
	c.Bool(&r.Synced)
}

// HostReply describes the libp2p host of a replica of gossip (spec 08 §13). It is empty if the
// network has no peers.
type HostReply struct {
	// ID is the host's peer id.
	ID string `json:"id,omitempty"`
	// Listen and Known are multiaddresses without the peer id: those of listeners, and those that
	// peers are told.
	Listen []string `json:"listen,omitempty"`
	Known  []string `json:"known,omitempty"`
	// NATUDP and NATTCP are the types of the NAT in front of the host, for each transport.
	NATUDP NATType `json:"nat_udp,omitempty"`
	NATTCP NATType `json:"nat_tcp,omitempty"`
	// Reachability is whether peers can connect to the host.
	Reachability Reachability `json:"reachability,omitempty"`
	// DHTServer: the host answers queries of the DHT.
	DHTServer bool `json:"dht_server,omitempty"`
	// Traffic is that of each protocol, of TotalTraffic and of OtherTraffic.
	Traffic map[string]Traffic `json:"traffic,omitempty"`
	// Peers are the connected peers.
	Peers []HostPeer `json:"connected,omitempty"`
}

// Names in HostReply.Traffic beside those of protocols.
const (
	TotalTraffic = "__total__"
	OtherTraffic = "__other__"
)

// NATType is how a NAT maps addresses; empty if it is unknown.
type NATType string

// Types of NATs: peers can connect through a cone.
const (
	NATCone      NATType = "cone"
	NATSymmetric NATType = "symmetric"
)

// Reachability is whether peers can connect to a host; empty if it is unknown.
type Reachability string

// Kinds of reachability.
const (
	Public  Reachability = "public"
	Private Reachability = "private"
)

// Traffic is in bytes. Rates are averages per second, over 10 s and 5 min.
type Traffic struct {
	Sent        uint64    `json:"sent,omitempty"`
	Received    uint64    `json:"received,omitempty"`
	SendRate    [2]uint64 `json:"send_rate,omitzero"`
	ReceiveRate [2]uint64 `json:"receive_rate,omitzero"`
}

// HostPeer describes a connected peer.
type HostPeer struct {
	ID          string           `json:"id"`
	Connections []HostConnection `json:"connections"`
	// Tags are PeerDirect and PeerBootnode.
	Tags []string `json:"tags,omitempty"`
	// Client are the host's requests to the peer, Server those of the peer.
	Client  RequestStats `json:"client,omitzero"`
	Server  RequestStats `json:"server,omitzero"`
	Traffic Traffic      `json:"traffic,omitzero"`
}

// Tags of peers that the settings name.
const (
	PeerDirect   = "direct"
	PeerBootnode = "bootnode"
)

// RequestStats counts requests.
type RequestStats struct {
	Succeeded uint64 `json:"succeeded,omitempty"`
	Failed    uint64 `json:"failed,omitempty"`
	// Took is the total time of all of them.
	Took time.Duration `json:"took,omitempty"`
}

// HostConnection is a connection with a peer.
type HostConnection struct {
	Address  string        `json:"address"`
	Age      time.Duration `json:"age"`
	Outbound bool          `json:"outbound,omitempty"`
	// Relayed: through another peer. Punched: directly, through NATs.
	Relayed bool `json:"relayed,omitempty"`
	Punched bool `json:"punched,omitempty"`
}

// Host returns the description of a host, of any replica. It is read-only.
func Host() Endpoint[None, HostReply] {
	return Endpoint[None, HostReply]{
		subject: "gossip.host", owner: GossipService,
		Request: none(), Reply: asJSON[HostReply](1),
	}
}
