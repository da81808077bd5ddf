package cli

import (
	"cmp"
	"path/filepath"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/services/consensus"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/p2p"
)

var reachabilities = map[string]peer.Reachability{"public": peer.ReachabilityPublic, "private": peer.ReachabilityPrivate}

// peersOf returns how the node connects to its peers; nil if it is a network of its own, or
// if another process connects.
func peersOf(cfg *config.Config, params network.Params) *p2p.Config {
	if cfg.Main.Standalone || !runs(cfg, contract.GossipService) {
		return nil
	}
	c, out := &cfg.P2P, p2p.DefaultConfig(params)
	out.Dir = cmp.Or(c.DataDir, filepath.Join(cfg.Main.DataFolder, "p2p"))
	out.Listen, out.Advertise = c.Listen, c.AdvertiseAddress
	out.TCP, out.QUIC = c.EnableTCPTransport, c.EnableQUICTransport
	out.DisableReusePort, out.DisableNATPort = c.DisableReusePort, c.DisableNATPort
	out.Reachability = reachabilities[c.Reachability]
	out.AutoNAT = p2p.AutoNATConfig{GlobalMax: c.AutoNATServer.GlobalMax, PeerMax: c.AutoNATServer.PeerMax, ResetPeriod: c.AutoNATServer.ResetPeriod}
	out.Bootnodes, out.Direct, out.Bootnode, out.PrivateNetwork = c.Bootnodes, c.Direct, c.Bootnode, c.PrivateNetwork
	out.DisableDHT, out.ForceDHTServer = c.DisableDHT, c.ForceDHTServer
	out.MinPeers, out.LowPeers, out.HighPeers = c.MinPeers, c.LowPeers, c.HighPeers
	out.InboundFraction, out.OutboundFraction = c.InboundFraction, c.OutboundFraction
	out.GracePeriod, out.AcceptQueue = c.GracePeersShutdown, c.AcceptQueue
	out.Blocklist = slices.Concat(c.IP4Blocklist, c.IP6Blocklist)
	out.PingPeers, out.PingInterval = c.PingPeers, c.PingInterval
	out.DisableConnectionManager, out.DisableResourceManager, out.AutoScale = c.DisableConnectionManager, c.DisableResourceManager, c.AutoScalePeers
	out.LibraryLog, _ = telemetry.ParseLevel(c.LogLevel) // it is valid: see Check
	out.TransportMetrics = c.Metrics

	out.Gossip.Disable = c.DisablePubSub
	out.Gossip.Flood, out.Gossip.MaxMessageSize, out.Gossip.Queue = c.Flood, c.MaxMessageSize, c.GossipQueueSize
	out.Gossip.Throttle, out.Gossip.ATXThrottle = c.GossipValidationThrottle, c.GossipATXValidationThrottle
	out.Gossip.OutboundQueue = cmp.Or(c.GossipPeerOutboundQueueSize, out.Gossip.OutboundQueue)
	out.Gossip.EvictLastSeen = c.GossipEvictionStrategy == 1
	out.Discovery = discoveryOf(c, out.Discovery)
	out.Relay = relayOf(c)
	out.Requests = requestsOf(&cfg.Fetch)
	t := &cfg.Time.PeerSync
	out.DisableTimeCheck = t.Disable
	out.Time = peer.TimeParams{
		Interval: t.RoundInterval, RetryInterval: t.RoundRetryInterval, RoundTimeout: t.RoundTimeout,
		MaxOffset: t.MaxClockOffset, MaxOffsetErrors: t.MaxOffsetErrors, Required: t.RequiredResponses,
	}
	return &out
}

func discoveryOf(c *config.P2P, out p2p.DiscoveryConfig) p2p.DiscoveryConfig {
	t := &c.DiscoveryTimings
	out.Enable, out.Advertise = c.EnableRoutingDiscovery, c.RoutingDiscoveryAdvertise
	out.AdvertiseDelay = cmp.Or(t.FirstAdvertisement, out.AdvertiseDelay)
	out.AdvertiseInterval = cmp.Or(t.AdvertisementInterval, out.AdvertiseInterval)
	out.AdvertiseSpread = cmp.Or(t.AdvertisementSpread, out.AdvertiseSpread)
	out.AdvertiseRetry = cmp.Or(t.AdvertisementRetry, out.AdvertiseRetry)
	out.SearchPause = cmp.Or(t.FindPeersRetryDelay, out.SearchPause)
	out.DialTimeout = cmp.Or(t.DialTimeout, out.DialTimeout)
	out.SearchBackoff = p2p.Backoff{Min: cmp.Or(t.MinBackoff, out.SearchBackoff.Min), Max: cmp.Or(t.MaxBackoff, out.SearchBackoff.Max)}
	out.DialBackoff = p2p.Backoff{Min: cmp.Or(t.MinConnBackoff, out.DialBackoff.Min), Max: cmp.Or(t.MaxConnBackoff, out.DialBackoff.Max)}
	return out
}

func relayOf(c *config.P2P) p2p.RelayConfig {
	s := &c.RelayServer
	return p2p.RelayConfig{
		Enable: c.Relay, Static: c.StaticRelays, HolePunching: c.HolePunching,
		Server: p2p.RelayServerConfig{
			Enable: s.Enable, Reservations: s.Reservations, TTL: s.TTL,
			CircuitDuration: s.ConnDurationLimit, CircuitBytes: s.ConnDataLimit, Circuits: s.MaxCircuits, BufferSize: s.BufferSize,
			ReservationsPerIP: s.MaxReservationsPerIP, PerASN: s.MaxReservationsPerASN, PerPeer: s.MaxReservationsPerPeer,
		},
	}
}

func requestsOf(c *config.Fetch) p2p.RequestConfig {
	out := p2p.RequestConfig{Timeout: c.RequestTimeout, HardTimeout: c.RequestHardTimeout, Servers: make(map[string]peer.Rate, len(c.Servers))}
	for protocol, s := range c.Servers {
		// The settings of all presets are those of the reference; this node has better ones.
		if rate := (peer.Rate{Queue: s.Queue, Requests: s.Requests, Interval: s.Interval}); rate != peer.ServerRate(protocol) {
			out.Servers[protocol] = rate
		}
	}
	return out
}

func syncOf(c *config.Syncer, params network.Params) *gossip.SyncConfig {
	atxs, proofs := &c.ATXSync, &c.MalfeasanceSync
	return &gossip.SyncConfig{
		Network: params, Interval: c.Interval, EpochEndFraction: c.EpochEndFraction,
		Threshold: c.OutOfSyncThreshold, GossipDuration: c.GossipDuration,
		CompareMesh: !c.DisableMeshAgreement, MaxStale: c.MaxStaleDuration,
		ATXs: catchup.DownloadParams{
			InfoInterval: atxs.EpochInfoRequestInterval, RetryInterval: time.Second, RequestsLimit: atxs.RequestsLimit, Batch: atxs.ATXsBatch,
		},
		ATXPeers:            atxs.EpochInfoPeers,
		MalfeasanceInterval: proofs.IDRequestInterval, MalfeasancePeers: proofs.MalfeasanceIDPeers,
	}
}

// bootstrapOf returns the source of bootstrap documents, which a network of one node does not
// need.
func bootstrapOf(cfg *config.Config) consensus.BootstrapConfig {
	if cfg.Main.Standalone {
		return consensus.BootstrapConfig{}
	}
	return consensus.BootstrapConfig{URL: cfg.Bootstrap.URL, Version: cfg.Bootstrap.Version}
}
