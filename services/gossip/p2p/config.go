package p2p

import (
	"errors"
	"log/slog"
	"net/netip"
	"time"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
)

// Config has the settings of spec 08 §15.1 and §15.2. DefaultConfig returns those of an
// ordinary node.
type Config struct {
	// Network determines the topics, and which peers are of the same network.
	Network network.Params
	// Dir stores the host's key and the peers that were connected. It is created.
	Dir string
	// KeyFile has the host's key instead, and must exist; optional.
	KeyFile string

	// Listen has multiaddresses, for each enabled transport and family.
	Listen []string
	// Advertise replaces the addresses that peers are told.
	Advertise []string
	// TCP and QUIC enable the transports; at least one is needed.
	TCP, QUIC bool
	// DisableReusePort dials from other ports than those that Listen has.
	DisableReusePort bool
	// DisableNATPort asks no router to forward a port.
	DisableNATPort bool
	// Reachability is detected if unknown.
	Reachability peer.Reachability
	AutoNAT      AutoNATConfig

	// Bootnodes are multiaddresses with peer ids. They are dialled while there are fewer
	// than MinPeers.
	Bootnodes []string
	// Direct are multiaddresses of peers that have this node as a direct peer too. They
	// are always connected and receive every message.
	Direct []string
	// Bootnode: this node is one. It has no gossip mesh and introduces peers to each other.
	Bootnode bool
	// Blocklist has networks whose addresses are not dialled, except those of direct peers.
	Blocklist []netip.Prefix
	// PrivateNetwork allows peers with private addresses, and ignores Blocklist.
	PrivateNetwork bool
	// DisableDHT finds no other peers than those that are configured and their lists.
	DisableDHT bool
	// ForceDHTServer answers queries even if this node seems not to be reachable.
	ForceDHTServer bool

	// MinPeers is the number of peers below which more are searched. With 0 the node may be
	// alone: publishing without peers succeeds.
	MinPeers int
	// LowPeers and HighPeers bound the number of peers: above HighPeers, the least useful
	// are disconnected until LowPeers remain.
	LowPeers, HighPeers int
	// InboundFraction and OutboundFraction of HighPeers are the numbers of peers up to
	// which connections are accepted and dialled.
	InboundFraction, OutboundFraction float64
	// AcceptQueue is the number of new connections that wait to be handled; no further ones are
	// accepted meanwhile.
	AcceptQueue int
	// GracePeriod protects new connections from being closed as the least useful.
	GracePeriod time.Duration
	// DisableConnectionManager never disconnects peers for their number.
	DisableConnectionManager bool
	// DisableResourceManager, the default, does not limit connections, streams and memory.
	DisableResourceManager bool
	// AutoScale raises the resource manager's limits with the machine's memory.
	AutoScale bool

	// LibraryLog is the lowest level of records that libp2p's packages may log.
	LibraryLog slog.Level
	// TransportMetrics adds what libp2p measures of its TCP connections to the metrics.
	TransportMetrics bool

	// PingPeers are the ids of peers that are found in the DHT, stay connected and are pinged
	// each PingInterval.
	PingPeers    []string
	PingInterval time.Duration

	// DisableTimeCheck neither compares clocks with peers nor tells them the time. Without
	// it, Run fails if the local clock is wrong.
	DisableTimeCheck bool
	Time             peer.TimeParams

	Gossip    GossipConfig
	Requests  RequestConfig
	Relay     RelayConfig
	Discovery DiscoveryConfig
}

// AutoNATConfig limits how often this node dials peers back, to test whether they are
// reachable.
type AutoNATConfig struct {
	GlobalMax, PeerMax int
	ResetPeriod        time.Duration
}

// GossipConfig has the settings of spec 08 §4 that differ between nodes.
type GossipConfig struct {
	// Disable: no topic is joined, and what is published reaches no peer.
	Disable bool
	// Flood sends the node's own messages to all peers instead of those of the mesh.
	Flood bool
	// MaxMessageSize limits a gossip message with its envelope, in bytes.
	MaxMessageSize int
	// Queue limits received messages that wait for validation.
	Queue int
	// OutboundQueue limits messages that wait to be sent to a peer. Further ones are dropped.
	OutboundQueue int
	// Throttle limits the messages of each topic in validation, and ATXThrottle the ATXs. Peers share them.
	Throttle, ATXThrottle int
	// MaxBytes limits the size of all messages in validation. Peers share it.
	MaxBytes int64
	// EvictLastSeen counts the time for which a message is known from its last repeat.
	EvictLastSeen bool
}

// RequestConfig has the settings of requests (spec 08 §5).
type RequestConfig struct {
	// Timeout is for how long nothing may be transferred, HardTimeout for a whole request.
	Timeout, HardTimeout time.Duration
	// Servers replaces the rates of peer.ServerRate, by protocol.
	Servers map[string]peer.Rate
	// Bandwidth limits all responses together, in bytes per second; 0 is no limit. Peers share it equally.
	Bandwidth int
}

// DefaultConfig returns the settings of an ordinary node of a network, without Dir and
// Bootnodes.
func DefaultConfig(params network.Params) Config {
	gossip := peer.NewGossipParams(false)
	return Config{
		Network: params,
		Listen:  []string{"/ip4/0.0.0.0/tcp/7513"},
		TCP:     true,
		AutoNAT: AutoNATConfig{GlobalMax: 30, PeerMax: 3, ResetPeriod: time.Minute},

		MinPeers: 20, LowPeers: 40, HighPeers: 100,
		InboundFraction: peer.DefaultInboundFraction, OutboundFraction: peer.DefaultOutboundFraction,
		GracePeriod: 30 * time.Second, DisableResourceManager: true, AutoScale: true,
		Blocklist: peer.DefaultBlocklist(), AcceptQueue: 16, PingInterval: time.Second,

		Gossip: GossipConfig{
			MaxMessageSize: gossip.MaxMessageSize, Queue: gossip.ValidateQueue, OutboundQueue: gossip.OutboundQueue,
			Throttle: gossip.ValidateThrottle, ATXThrottle: gossip.ValidateThrottle, MaxBytes: 128 << 20,
		},
		Time:      peer.DefaultTimeParams(),
		Relay:     defaultRelayConfig(),
		Discovery: defaultDiscoveryConfig(),
		Requests:  RequestConfig{Timeout: 25 * time.Second, HardTimeout: 5 * time.Minute},
	}
}

func (c *Config) validate() error {
	switch {
	case c.Dir == "":
		return errors.New("p2p: Dir is needed")
	case !c.TCP && !c.QUIC:
		return errors.New("p2p: enable TCP or QUIC")
	case c.LowPeers > c.HighPeers:
		return errors.New("p2p: LowPeers exceeds HighPeers")
	case c.AcceptQueue <= 0:
		return errors.New("p2p: AcceptQueue must be positive")
	case len(c.PingPeers) > 0 && c.PingInterval <= 0:
		return errors.New("p2p: PingInterval must be positive")
	}
	return nil
}

// prologue separates networks (spec 08 §2.2).
func (c *Config) prologue() string {
	return peer.Prologue(c.Network.Genesis.ID(), c.Network.EffectiveGenesis())
}
