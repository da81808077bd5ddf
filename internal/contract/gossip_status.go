package contract

// GossipStatus returns the status of the connection to the network. It is read-only;
// services poll it, and at once after GossipChanged.
func GossipStatus() Endpoint[None, GossipReply] {
	return Endpoint[None, GossipReply]{
		subject: "gossip.status", owner: GossipService, urgent: true,
		Request: message[None](), Reply: message[GossipReply](),
	}
}

// GossipChanged notifies that the node has become synced, has begun to listen, or the reverse. It
// may be lost.
func GossipChanged() Topic[None] {
	return Topic[None]{subject: "gossip.changed", owner: GossipService, Form: message[None]()}
}

// Names in HostReply.Traffic beside the names of protocols.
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

// Tags of peers that the settings name.
const (
	PeerDirect   = "direct"
	PeerBootnode = "bootnode"
)

// Host returns the description of a host, of any replica. It is read-only.
func Host() Endpoint[None, HostReply] {
	return Endpoint[None, HostReply]{
		subject: "gossip.host", owner: GossipService,
		Request: message[None](), Reply: message[HostReply](),
	}
}
