package p2p

import (
	"fmt"

	"github.com/libp2p/go-libp2p/core/connmgr"
	"github.com/libp2p/go-libp2p/core/network"
	rcmgr "github.com/libp2p/go-libp2p/p2p/host/resource-manager"
	conns "github.com/libp2p/go-libp2p/p2p/net/connmgr"
	"github.com/libp2p/go-libp2p/x/rate"
)

// Limits for one peer, and for the connections from one address. Honest peers need a few of each.
const (
	maxPeerConnections = 8
	maxPeerStreams     = 1024
	// maxConnectionRate is in a second, after a burst of as many as are allowed.
	maxConnectionRate = 10
)

// totalLimits limits all connections and streams in proportion to HighPeers, and memory by the
// machine's (spec 08 §2.6).
func (c *Config) totalLimits() rcmgr.ConcreteLimitConfig {
	l := rcmgr.DefaultLimits
	high := c.HighPeers
	for _, base := range []*rcmgr.BaseLimit{
		&l.SystemBaseLimit, &l.ServiceBaseLimit, &l.ProtocolBaseLimit, &l.StreamBaseLimit,
	} {
		base.StreamsInbound = 8 * high
		base.StreamsOutbound = 8 * high
		base.Streams = 16 * high
	}
	all := &l.SystemBaseLimit
	all.ConnsInbound = high
	all.ConnsOutbound = high
	all.Conns = 2 * high
	all.FD = 2 * high
	if !c.AutoScale {
		for _, more := range []*rcmgr.BaseLimitIncrease{
			&l.SystemLimitIncrease, &l.ServiceLimitIncrease, &l.ProtocolLimitIncrease,
		} {
			*more = rcmgr.BaseLimitIncrease{Memory: more.Memory}
		}
	}
	return l.AutoScale()
}

func (c *Config) connectionManager() (connmgr.ConnManager, error) {
	if c.DisableConnectionManager {
		return connmgr.NullConnMgr{}, nil
	}
	return conns.NewConnManager(c.LowPeers, c.HighPeers, conns.WithGracePeriod(c.GracePeriod))
}

// resourceManager limits what a single peer can occupy, and, if the settings ask for it, what all
// peers can.
func (c *Config) resourceManager() (network.ResourceManager, error) {
	limits := rcmgr.PartialLimitConfig{
		PeerDefault: rcmgr.ResourceLimits{Conns: maxPeerConnections, StreamsInbound: maxPeerStreams},
	}
	defaults := rcmgr.InfiniteLimits
	if !c.DisableResourceManager {
		defaults = c.totalLimits()
	}
	perAddress := 2 * c.HighPeers
	connectionRate := rate.Limit{RPS: maxConnectionRate, Burst: perAddress}
	m, err := rcmgr.NewResourceManager(rcmgr.NewFixedLimiter(limits.Build(defaults)), rcmgr.WithMetricsDisabled(),
		// Without libp2p's exceptions, loopback addresses have the same limits as others.
		rcmgr.WithNetworkPrefixLimit([]rcmgr.NetworkPrefixLimit{}, []rcmgr.NetworkPrefixLimit{}),
		rcmgr.WithLimitPerSubnet([]rcmgr.ConnLimitPerSubnet{{PrefixLength: 32, ConnCount: perAddress}},
			[]rcmgr.ConnLimitPerSubnet{{PrefixLength: 64, ConnCount: perAddress}}),
		rcmgr.WithConnRateLimiters(&rate.Limiter{SubnetRateLimiter: rate.SubnetLimiter{
			IPv4SubnetLimits: []rate.SubnetLimit{{PrefixLength: 32, Limit: connectionRate}},
			IPv6SubnetLimits: []rate.SubnetLimit{{PrefixLength: 64, Limit: connectionRate}},
		}}))
	if err != nil {
		return nil, fmt.Errorf("resource limits: %w", err)
	}
	return m, nil
}
