package node

import (
	"slices"

	"github.com/smeshery/smeshery/internal/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/p2p"
)

func (c *Config) gossip() gossip.Config {
	s := c.Settings
	out := gossip.Config{
		Standalone: s.Main.Standalone, Network: c.Network,
		Replica: c.replica(contract.GossipService), ExclusiveID: c.exclusiveID(), LeaseTTL: c.leaseTTL(),
	}
	if !s.Main.Standalone {
		f := &s.Fetch
		out.Sync, out.Fetch.Timeout = c.sync(), f.RequestTimeout
		out.Fetch.Batching = gossip.FetchBatching{
			Size: f.BatchSize, Collect: f.BatchTimeout, Enough: f.QueueSize, MaxRetries: f.MaxRetriesForRequest,
		}
	}
	return out
}

func (c *Config) sync() *gossip.SyncConfig {
	s := &c.Settings.Syncer
	atxs, proofs := &s.ATXSync, &s.MalfeasanceSync
	return &gossip.SyncConfig{
		Network: c.Network, Interval: s.Interval, EpochEndFraction: s.EpochEndFraction,
		Threshold: s.OutOfSyncThreshold, GossipDuration: s.GossipDuration,
		CompareMesh: !s.DisableMeshAgreement, MaxStale: s.MaxStaleDuration,
		ATXInterval: atxs.EpochInfoRequestInterval, ATXPeers: atxs.EpochInfoPeers,
		ATXAttempts: atxs.RequestsLimit, ATXBatch: atxs.ATXsBatch,
		MalfeasanceInterval: proofs.IDRequestInterval, MalfeasancePeers: proofs.MalfeasanceIDPeers,
	}
}

var reachabilities = map[string]peer.Reachability{
	"public": peer.ReachabilityPublic, "private": peer.ReachabilityPrivate,
}

// host returns how the node connects to its peers; nil if it is a network of its own.
func (c *Config) host() *p2p.Config {
	if c.Settings.Main.Standalone {
		return nil
	}
	s, t := &c.Settings.P2P, &c.Settings.Time.PeerSync
	level, _ := telemetry.ParseLevel(s.LogLevel) // it is valid: see Check
	return &p2p.Config{
		Network: c.Network, Dir: s.DataDir, KeyFile: c.Settings.Smeshery.P2PKeyFile,
		Listen: s.Listen, Advertise: s.AdvertiseAddress,
		TCP: s.EnableTCPTransport, QUIC: s.EnableQUICTransport,
		DisableReusePort: s.DisableReusePort, DisableNATPort: s.DisableNATPort,
		Reachability: reachabilities[s.Reachability], AutoNAT: p2p.AutoNATConfig(s.AutoNATServer),
		Bootnodes: s.Bootnodes, Direct: s.Direct, Bootnode: s.Bootnode,
		Blocklist: slices.Concat(s.IP4Blocklist, s.IP6Blocklist), PrivateNetwork: s.PrivateNetwork,
		DisableDHT: s.DisableDHT, ForceDHTServer: s.ForceDHTServer,
		MinPeers: s.MinPeers, LowPeers: s.LowPeers, HighPeers: s.HighPeers,
		InboundFraction: s.InboundFraction, OutboundFraction: s.OutboundFraction,
		AcceptQueue: s.AcceptQueue, GracePeriod: s.GracePeersShutdown, AutoScale: s.AutoScalePeers,
		DisableConnectionManager: s.DisableConnectionManager, DisableResourceManager: s.DisableResourceManager,
		LibraryLog: level, TransportMetrics: s.Metrics, PingPeers: s.PingPeers, PingInterval: s.PingInterval,
		DisableTimeCheck: t.Disable,
		Time: peer.TimeParams{
			Interval: t.RoundInterval, RetryInterval: t.RoundRetryInterval, RoundTimeout: t.RoundTimeout,
			MaxOffset: t.MaxClockOffset, MaxOffsetErrors: t.MaxOffsetErrors, Required: t.RequiredResponses,
		},
		Gossip: p2p.GossipConfig{
			Disable: s.DisablePubSub, Flood: s.Flood, MaxMessageSize: s.MaxMessageSize,
			Queue: s.GossipQueueSize, OutboundQueue: s.GossipPeerOutboundQueueSize,
			Throttle: s.GossipValidationThrottle, ATXThrottle: s.GossipATXValidationThrottle,
			MaxBytes: p2p.DefaultConfig(c.Network).Gossip.MaxBytes, EvictLastSeen: s.GossipEvictionStrategy == 1,
		},
		Requests: requestsOf(c.Settings), Relay: relayOf(s), Discovery: discoveryOf(s),
	}
}

func discoveryOf(s *config.P2P) p2p.DiscoveryConfig {
	t := &s.DiscoveryTimings
	return p2p.DiscoveryConfig{
		Enable: s.EnableRoutingDiscovery, Advertise: s.RoutingDiscoveryAdvertise,
		AdvertiseDelay: t.FirstAdvertisement, AdvertiseInterval: t.AdvertisementInterval,
		AdvertiseSpread: t.AdvertisementSpread, AdvertiseRetry: t.AdvertisementRetry,
		SearchPause: t.FindPeersRetryDelay, DialTimeout: t.DialTimeout,
		SearchBackoff: p2p.Backoff{Min: t.MinBackoff, Max: t.MaxBackoff},
		DialBackoff:   p2p.Backoff{Min: t.MinConnBackoff, Max: t.MaxConnBackoff},
	}
}

func relayOf(s *config.P2P) p2p.RelayConfig {
	out := p2p.RelayConfig{Enable: s.Relay, Static: s.StaticRelays, HolePunching: s.HolePunching}
	if r := &s.RelayServer; r.Enable {
		out.Server = p2p.RelayServerConfig{
			Enable: true, Reservations: r.Reservations, TTL: r.TTL, BufferSize: r.BufferSize,
			CircuitDuration: r.ConnDurationLimit, CircuitBytes: r.ConnDataLimit, Circuits: r.MaxCircuits,
			ReservationsPerIP: r.MaxReservationsPerIP, PerASN: r.MaxReservationsPerASN,
			PerPeer: r.MaxReservationsPerPeer,
		}
	}
	return out
}

func requestsOf(all *config.Config) p2p.RequestConfig {
	f := &all.Fetch
	servers := make(map[string]peer.Rate, len(f.Servers))
	for protocol, s := range f.Servers {
		servers[protocol] = peer.Rate{Queue: s.Queue, Requests: s.Requests, Interval: s.Interval}
	}
	return p2p.RequestConfig{
		Timeout: f.RequestTimeout, HardTimeout: f.RequestHardTimeout, Servers: servers,
		Bandwidth: all.Smeshery.ServeBandwidth,
	}
}
