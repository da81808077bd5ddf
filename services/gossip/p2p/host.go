package p2p

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p"
	dht "github.com/libp2p/go-libp2p-kad-dht"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/libp2p/go-libp2p/p2p/net/upgrader"
	"github.com/libp2p/go-libp2p/p2p/protocol/holepunch"
	"github.com/multiformats/go-multiaddr"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/services/gossip"
)

// Deps is what the host works with.
type Deps struct {
	Log      *slog.Logger          // may be nil
	Registry prometheus.Registerer // may be nil
	Now      func() time.Time      // the local clock, which is compared with the peers'; by default time.Now
}

// Host is this node's side of the network.
type Host struct {
	cfg       Config
	log       *slog.Logger
	now       func() time.Time
	clock     atomic.Pointer[clockState]
	libp2p    host.Host
	bootnodes []libpeer.AddrInfo
	direct    []libpeer.AddrInfo
	dht       *dht.IpfsDHT // nil if disabled, and until Run
	calls     calls
	gate      *gater
	activity  *activity
	location  location
	metrics   *hostMetrics
	bandwidth *fairRate // of all responses
	// replicas has the ids of this node's other replicas. It is nil until they are set, and replaced for each change.
	replicas atomic.Pointer[[]libpeer.ID]
	// listenerClosed is notified when libp2p has closed a listener.
	listenerClosed actor.Signal
	// pubsub is nil unless Run runs.
	pubsub atomic.Pointer[pubsubs]
}

var _ gossip.Network = (*Host)(nil)

// Listen starts to listen. The caller then calls Run, or Close: until then, peers that connect wait.
func Listen(cfg Config, deps Deps) (*Host, error) {
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	h := &Host{
		cfg: cfg, log: deps.Log, now: deps.Now, activity: newActivity(),
		bandwidth: newBandwidth(cfg.ServeBandwidth),
	}
	if h.log == nil {
		h.log = slog.New(slog.DiscardHandler)
	}
	if h.now == nil {
		h.now = time.Now
	}
	level, _ := telemetry.ParseLevel(cfg.LogLevel) // the settings were checked
	logLibraries(h.log, level)
	h.metrics = newMetrics(deps.Registry, h)
	var err error
	if h.bootnodes, err = addrInfos(cfg.Bootnodes); err != nil {
		return nil, fmt.Errorf("p2p bootnodes: %w", err)
	}
	if h.direct, err = addrInfos(cfg.Direct); err != nil {
		return nil, fmt.Errorf("p2p direct peers: %w", err)
	}
	if err := h.listen(); err != nil {
		return nil, fmt.Errorf("p2p: %w", err)
	}
	h.metrics.register(deps.Registry)
	return h, nil
}

// listen creates the libp2p host with its key and its gater, and opens the ports.
func (h *Host) listen() error {
	key, err := loadKey(h.cfg.Dir, h.cfg.P2PKeyFile)
	if err != nil {
		return err
	}
	h.gate = &gater{
		limits:    peer.NewConnectionLimits(h.cfg.HighPeers, h.cfg.InboundFraction, h.cfg.OutboundFraction),
		direct:    make(map[libpeer.ID]bool),
		blocked:   newBlocklist(h.cfg.Dir, h.log),
		floods:    newFloods(),
		listening: make(chan struct{}),
		ready:     make(chan struct{}),
	}
	if !h.cfg.PrivateNetwork {
		h.gate.blockedNetworks = slices.Concat(h.cfg.IP4Blocklist, h.cfg.IP6Blocklist)
	}
	for _, p := range h.direct {
		h.gate.direct[p.ID] = true
	}
	addresses, err := multiaddrs(h.cfg.Listen)
	if err != nil {
		return fmt.Errorf("listen address: %w", err)
	}
	if err := checkPortsFree(addresses); err != nil {
		return err
	}
	relays, err := h.relayOptions()
	if err != nil {
		return err
	}
	options, err := h.cfg.options(h.log)
	if err != nil {
		return err
	}
	if h.cfg.HolePunching { // also without relays: go-spacemesh offers the protocol then (spec 08 §2.7)
		options = append(options, libp2p.EnableHolePunching(holepunch.WithTracer(h.activity)))
	}
	options = append(options, relays, libp2p.Identity(key),
		libp2p.BandwidthReporter(h.activity), libp2p.SwarmOpts(swarm.WithMetricsTracer(dials{h.metrics})))
	if h.libp2p, err = newHost(h.gate, h.cfg.AcceptQueue, addresses, options...); err != nil {
		return err
	}
	h.libp2p.Network().Notify(&network.NotifyBundle{
		ListenCloseF: func(network.Network, multiaddr.Multiaddr) { h.listenerClosed.Notify() },
	})
	for _, p := range h.direct {
		h.libp2p.ConnManager().Protect(p.ID, "direct")
	}
	return nil
}

// acceptQueue guards the library's variable of that name.
var acceptQueue sync.Mutex

// newHost returns a host that accepts no further connections while so many wait to be handled.
func newHost(g *gater, queue int, addresses []multiaddr.Multiaddr, options ...libp2p.Option) (host.Host, error) {
	acceptQueue.Lock()
	defer acceptQueue.Unlock()
	upgrader.AcceptQueueLength = queue
	// If libp2p.New itself cannot listen, it leaves its goroutines running.
	h, err := libp2p.New(append(options, libp2p.ConnectionGater(g), libp2p.NoListenAddrs)...)
	if err != nil {
		return nil, err
	}
	g.network = h.Network()
	err = g.network.Listen(addresses...)
	close(g.listening)
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return h, nil
}

// options returns the options of libp2p that depend on settings alone. All that the library has defaults
// for is set, because they differ from the protocol's (spec 08 §16.3).
func (c *Config) options(log *slog.Logger) ([]libp2p.Option, error) {
	advertised, err := multiaddrs(c.Advertise)
	if err != nil {
		return nil, fmt.Errorf("advertised address: %w", err)
	}
	manager, err := c.connectionManager()
	if err != nil {
		return nil, err
	}
	resources, err := c.resourceManager()
	if err != nil {
		return nil, errors.Join(err, manager.Close())
	}
	options := []libp2p.Option{
		libp2p.UserAgent(peer.AgentVersion),
		libp2p.ProtocolVersion(c.rules().String()),
		libp2p.ConnectionManager(manager),
		libp2p.ResourceManager(resources),
		libp2p.DisableMetrics(),
		libp2p.AutoNATServiceRateLimit(c.AutoNAT.GlobalMax, c.AutoNAT.PeerMax, c.AutoNAT.ResetPeriod),
	}
	if c.TCP {
		options = append(options, c.tcpOptions())
	}
	if c.QUIC {
		options = append(options, c.quicOptions(log))
	}
	if !c.DisableNATPort {
		options = append(options, libp2p.NATPortMap())
	}
	// A private host does not offer the service, and libp2p would never close the dialer that it creates for it.
	if c.Reachability != "private" {
		options = append(options, libp2p.EnableNATService())
	}
	switch c.Reachability {
	case "public":
		options = append(options, libp2p.ForceReachabilityPublic())
	case "private":
		options = append(options, libp2p.ForceReachabilityPrivate())
	}
	if len(advertised) > 0 {
		options = append(options,
			libp2p.AddrsFactory(func([]multiaddr.Multiaddr) []multiaddr.Multiaddr { return advertised }))
	}
	return options, nil
}

// ID returns the host's peer id.
func (h *Host) ID() string { return h.libp2p.ID().String() }

// Addrs returns the multiaddresses, with the peer id, at which peers reach this node.
func (h *Host) Addrs() []string {
	all, err := libpeer.AddrInfoToP2pAddrs(host.InfoFromHost(h.libp2p))
	if err != nil {
		h.log.Error("p2p addresses not available", "err", err) // the id is of the host itself
	}
	out := make([]string, len(all))
	for i, a := range all {
		out[i] = a.String()
	}
	return out
}

// Peers implements gossip.Network.
func (h *Host) Peers() []string {
	if h.pubsub.Load() == nil {
		return nil
	}
	var out []string
	for _, p := range h.libp2p.Network().Peers() {
		if h.isPeer(p) {
			out = append(out, p.String())
		}
	}
	return out
}

// SetReplicas implements gossip.Network.
func (h *Host) SetReplicas(ids []string) {
	var replicas []libpeer.ID
	for _, text := range ids {
		if id, err := libpeer.Decode(text); err == nil {
			replicas = append(replicas, id)
		}
	}
	h.replicas.Store(&replicas)
}

// isPeer reports whether a host belongs to another node, and has a connection that is not limited by a relay.
func (h *Host) isPeer(p libpeer.ID) bool {
	replicas := h.replicas.Load()
	isReplica := replicas != nil && slices.Contains(*replicas, p)
	return !isReplica && h.connected(p)
}

func (h *Host) connected(p libpeer.ID) bool {
	return h.libp2p.Network().Connectedness(p) == network.Connected
}

// disconnect closes all connections to a peer that broke a rule.
func (h *Host) disconnect(p libpeer.ID, reason string) {
	h.log.Info("peer disconnected", "peer", p, "reason", reason)
	if err := h.libp2p.Network().ClosePeer(p); err != nil {
		h.log.Debug("closing connection failed", "peer", p, "err", err)
	}
}

// Close stops listening. It is called by Run.
func (h *Host) Close() error {
	h.gate.open()
	return h.libp2p.Close()
}

func addrInfos(addresses []string) ([]libpeer.AddrInfo, error) {
	all, err := multiaddrs(addresses)
	if err != nil {
		return nil, err
	}
	return libpeer.AddrInfosFromP2pAddrs(all...)
}

func multiaddrs(texts []string) (out []multiaddr.Multiaddr, err error) {
	for _, text := range texts {
		a, err := multiaddr.NewMultiaddr(text)
		if err != nil {
			return nil, fmt.Errorf("%q: %w", text, err)
		}
		out = append(out, a)
	}
	return out, nil
}
