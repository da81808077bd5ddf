package settings

import (
	"net/netip"
	"time"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
)

// Host has all that the host of libp2p receives.
type Host struct {
	// Network determines the topics, and which peers are of the same network.
	Network network.Params
	P2P
	Peering
	Requests Fetch
	Time     PeerSync
	// MaxBytes limits the size of all messages in validation, which peers share; 0 is 128 MiB.
	MaxBytes int64
}

// P2P configures listeners, peers and limits of the peer-to-peer network (spec 08).
type P2P struct {
	Advertise Addresses `mapstructure:"advertise-address"`
	AutoNAT   struct {
		GlobalMax   int           `mapstructure:"global-max"`
		PeerMax     int           `mapstructure:"peer-max"`
		ResetPeriod time.Duration `mapstructure:"reset-period"`
	} `mapstructure:"auto-nat-server"`
	AutoScale                bool     `mapstructure:"autoscale-peers"`
	Bootnodes                []string `mapstructure:"bootnodes"`
	Dir                      string   `mapstructure:"datadir"`
	Direct                   []string `mapstructure:"direct"`
	DisableConnectionManager bool     `mapstructure:"disable-connection-manager"`
	DisableDHT               bool     `mapstructure:"disable-dht"`
	DisableNATPort           bool     `mapstructure:"disable-natport"`
	DisablePubSub            bool     `mapstructure:"disable-pubsub"`
	DisableResourceManager   bool     `mapstructure:"disable-resource-manager"`
	DisableReusePort         bool     `mapstructure:"disable-reuseport"`
	Discovery                struct {
		AdvertiseDelay    time.Duration `mapstructure:"advertise-delay"`
		AdvertiseInterval time.Duration `mapstructure:"advertise-interval"`
		AdvertiseSpread   time.Duration `mapstructure:"advertise-interval-spread"`
		AdvertiseRetry    time.Duration `mapstructure:"advertise-retry-delay"`
		DialTimeout       time.Duration `mapstructure:"dial-timeout"`
		SearchPause       time.Duration `mapstructure:"find-peers-retry-delay"`
		MaxBackoff        time.Duration `mapstructure:"max-backoff"`
		MaxConnBackoff    time.Duration `mapstructure:"max-conn-backoff"`
		MinBackoff        time.Duration `mapstructure:"min-backoff"`
		MinConnBackoff    time.Duration `mapstructure:"min-conn-backoff"`
	} `mapstructure:"discovery-timings"`
	QUIC                   bool          `mapstructure:"enable-quic-transport"`
	EnableRoutingDiscovery bool          `mapstructure:"enable-routing-discovery"`
	TCP                    bool          `mapstructure:"enable-tcp-transport"`
	Flood                  bool          `mapstructure:"flood"`
	ForceDHTServer         bool          `mapstructure:"force-dht-server"`
	ATXThrottle            int           `mapstructure:"gossip-atx-validation-throttle"`
	GossipEvictionStrategy int           `mapstructure:"gossip-eviction-strategy"`
	OutboundQueue          int           `mapstructure:"gossip-peer-outbound-queue-size"`
	GossipQueue            int           `mapstructure:"gossip-queue-size"`
	Throttle               int           `mapstructure:"gossip-validation-throttle"`
	GracePeriod            time.Duration `mapstructure:"gracepeersshutdown"`
	HighPeers              int           `mapstructure:"high-peers"`
	InboundFraction        float64       `mapstructure:"inbound-fraction"`
	IP4Blocklist           Networks      `mapstructure:"ip4-blocklist"`
	IP6Blocklist           Networks      `mapstructure:"ip6-blocklist"`
	Listen                 Addresses     `mapstructure:"listen"`
	LogLevel               string        `mapstructure:"loglevel"`
	LowPeers               int           `mapstructure:"low-peers"`
	MaxMessageSize         int           `mapstructure:"maxmessagesize"`
	MinPeers               int           `mapstructure:"min-peers"`
	OutboundFraction       float64       `mapstructure:"outbound-fraction"`
	AcceptQueue            int           `mapstructure:"p2p-accept-queue"`
	Bootnode               bool          `mapstructure:"p2p-bootnode"`
	HolePunching           bool          `mapstructure:"p2p-holepunching"`
	TransportMetrics       bool          `mapstructure:"p2p-metrics"`
	PrivateNetwork         bool          `mapstructure:"p2p-private-network"`
	Reachability           string        `mapstructure:"p2p-reachability"`
	PingInterval           time.Duration `mapstructure:"ping-interval"`
	PingPeers              []string      `mapstructure:"ping-peers"`
	Relay                  bool          `mapstructure:"relay"`
	RelayServer            struct {
		BufferSize             int           `mapstructure:"buffer-size"`
		ConnDataLimit          int64         `mapstructure:"conn-data-limit"`
		ConnDurationLimit      time.Duration `mapstructure:"conn-duration-limit"`
		Enable                 bool          `mapstructure:"enable"`
		MaxCircuits            int           `mapstructure:"max-circuits"`
		MaxReservationsPerASN  int           `mapstructure:"max-reservations-per-asn"`
		MaxReservationsPerIP   int           `mapstructure:"max-reservations-per-ip"`
		MaxReservationsPerPeer int           `mapstructure:"max-reservations-per-peer"`
		Reservations           int           `mapstructure:"reservations"`
		TTL                    time.Duration `mapstructure:"ttl"`
	} `mapstructure:"relay-server"`
	RoutingDiscoveryAdvertise bool     `mapstructure:"routing-discovery-advertise"`
	StaticRelays              []string `mapstructure:"static-relays"`
}

// PeerSync configures the comparison of the local clock with the clocks of peers.
type PeerSync struct {
	Disable         bool `mapstructure:"disable"`
	peer.TimeParams `mapstructure:",squash"`
}

// Networks are ranges of IP addresses, such as 10.0.0.0/8.
type Networks []netip.Prefix

// Addresses are multiaddresses.
type Addresses []string

// Peering has the settings of a host that go-spacemesh does not have.
type Peering struct {
	P2PKeyFile     string `mapstructure:"p2p-key-file"`
	ServeBandwidth int    `mapstructure:"serve-bandwidth"`
}
