package peer

// Values that identify announces (spec 08 §2.4).
const (
	AgentVersion    = "go-spacemesh"
	ProtocolVersion = ""
	DHTProtocol     = "/spacekad/kad/1.0.0"
	TimeProtocol    = "/peersync/1.0/"
	Hare4Protocol   = "hare4/full_exchange"
)

// GossipProtocols returns the versions of gossipsub, in order of preference (spec 08 §4.1).
func GossipProtocols() []string {
	return []string{"/meshsub/1.2.0", "/meshsub/1.1.0", "/meshsub/1.0.0", "/floodsub/1.0.0"}
}
