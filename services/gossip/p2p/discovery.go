package p2p

import (
	"context"
	"errors"
	oldrand "math/rand"
	"math/rand/v2"
	"time"

	"github.com/libp2p/go-libp2p/core/discovery"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/discovery/backoff"
	"github.com/libp2p/go-libp2p/p2p/discovery/routing"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Namespaces of spec 08 §3.2.
const (
	ordinaryPeers = "spacemesh-disc"
	relayPeers    = "spacemesh-disc-relay"
)

// newBackoff returns a random delay of up to 5^n seconds after n attempts.
func newBackoff(least, most time.Duration) backoff.BackoffFactory {
	return backoff.NewExponentialBackoff(least, most, backoff.FullJitter, time.Second, 5, 0,
		oldrand.NewSource(rand.Int64()))
}

// dialCache is the number of found peers whose dials are delayed.
const dialCache = 100

// discover starts what the settings ask for.
func (h *Host) discover(start func(func(context.Context))) {
	if h.cfg.RelayServer.Enable {
		start(func(ctx context.Context) { h.advertise(ctx, relayPeers, h.public) })
	}
	if h.cfg.RoutingDiscoveryAdvertise {
		start(func(ctx context.Context) { h.advertise(ctx, ordinaryPeers, always) })
	}
	if h.cfg.EnableRoutingDiscovery {
		start(h.search)
	}
}

// advertise tells the DHT every now and then that this node is in a namespace.
func (h *Host) advertise(ctx context.Context, namespace string, when func() bool) {
	c := h.cfg.Discovery
	wait := h.cfg.Discovery.AdvertiseDelay
	for {
		if actor.Sleep(ctx, wait) != nil {
			return
		}
		if !when() {
			wait = time.Minute
			continue
		}
		wait = c.AdvertiseInterval - c.AdvertiseSpread + rand.N(2*c.AdvertiseSpread+1)
		if _, err := routing.NewRoutingDiscovery(h.dht).Advertise(ctx, namespace); err != nil && ctx.Err() == nil {
			h.log.Info("advertising in the DHT failed", "namespace", namespace, "err", err)
			wait = c.AdvertiseRetry
		}
	}
}

func always() bool { return true }

// search connects to peers that advertise themselves, while there are too few.
func (h *Host) search(ctx context.Context) {
	c := h.cfg.Discovery
	found, e1 := backoff.NewBackoffDiscovery(routing.NewRoutingDiscovery(h.dht), newBackoff(c.MinBackoff, c.MaxBackoff))
	connector, e2 := backoff.NewBackoffConnector(h.libp2p, dialCache, c.DialTimeout,
		newBackoff(c.MinConnBackoff, c.MaxConnBackoff))
	if err := errors.Join(e1, e2); err != nil {
		h.log.Error("search for peers disabled", "err", err)
		return
	}
	every(ctx, c.SearchPause, func() {
		if !h.needsPeers() {
			return
		}
		searching, cancel := context.WithTimeout(ctx, c.DialTimeout)
		defer cancel()
		peers, err := found.FindPeers(searching, ordinaryPeers)
		if err != nil {
			h.log.Info("search for peers failed", "err", err)
			return
		}
		connector.Connect(ctx, peers)
	})
}

// relays offers relays that advertise themselves, or else the bootnodes.
func (h *Host) relays(ctx context.Context, n int) <-chan libpeer.AddrInfo {
	select {
	case <-h.gate.ready: // there is a DHT now, if it is not disabled
	case <-ctx.Done():
	}
	canSearch := h.cfg.EnableRoutingDiscovery && ctx.Err() == nil && h.dht != nil
	if canSearch {
		found, err := routing.NewRoutingDiscovery(h.dht).FindPeers(ctx, relayPeers, discovery.Limit(n))
		if err == nil {
			return found
		}
		h.log.Info("search for relays failed", "err", err)
	}
	out := make(chan libpeer.AddrInfo, len(h.bootnodes))
	for _, p := range h.bootnodes[:min(n, len(h.bootnodes))] {
		out <- p
	}
	close(out)
	return out
}

// public reports whether peers can reach this node, as far as it is known.
func (h *Host) public() bool {
	_, _, r := h.location.get()
	return r == contract.Public
}

// needsPeers reports whether more peers are useful: there are few, and found ones can be connected
// (spec 08 §3.2).
func (h *Host) needsPeers() bool {
	udp, tcp, r := h.location.get()
	overQUIC := h.cfg.QUIC && udp != contract.NATSymmetric
	overTCP := h.cfg.TCP && tcp != contract.NATSymmetric
	canConnect := r == contract.Public || overQUIC || overTCP
	return canConnect && len(h.Peers()) < h.cfg.LowPeers
}
