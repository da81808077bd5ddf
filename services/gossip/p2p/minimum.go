package p2p

import (
	"context"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	libpeer "github.com/libp2p/go-libp2p/core/peer"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

const (
	// checkInterval is the time between checks for the minimum of peers.
	checkInterval = 10 * time.Second
	// searchTime bounds the dials of a list of peers, and a search in the DHT.
	searchTime = 30 * time.Second
)

// keepPeers searches for peers whenever there are fewer than the minimum, until ctx ends
// (spec 08 §3.3). known are peers of the last run.
func (h *Host) keepPeers(ctx context.Context, known []libpeer.AddrInfo) {
	lost, forget := h.disconnects()
	defer forget()
	ticker := time.NewTicker(checkInterval)
	defer ticker.Stop()
	for {
		notice := lost
		if h.enough() {
			known = nil
		} else {
			notice = nil // a peer that closes every connection is dialled at intervals only
			if h.dial(ctx, known); !h.enough() {
				h.dial(ctx, h.bootnodes)
				h.searchDHT(ctx)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		case <-notice:
		}
	}
}

func (h *Host) enough() bool { return len(h.Peers()) >= h.cfg.MinPeers }

// disconnects returns a channel with at most one notice of lost peers.
func (h *Host) disconnects() (lost <-chan struct{}, forget func()) {
	notices := make(chan struct{}, 1)
	listener := &network.NotifyBundle{DisconnectedF: func(network.Network, network.Conn) {
		select {
		case notices <- struct{}{}:
		default:
		}
	}}
	h.libp2p.Network().Notify(listener)
	return notices, func() { h.libp2p.Network().StopNotify(listener) }
}

// dial connects to all of the peers at once and waits for the last.
func (h *Host) dial(ctx context.Context, peers []libpeer.AddrInfo) {
	ctx, cancel := context.WithTimeout(ctx, searchTime)
	defer cancel()
	var dials actor.Group
	for _, p := range peers {
		if p.ID == h.libp2p.ID() || h.gate.blocked.contains(p.ID) {
			continue
		}
		dials.Spawn(func() {
			if h.libp2p.Network().Connectedness(p.ID) == network.Limited {
				// Holes are punched only for a new relayed connection.
				_ = h.libp2p.Network().ClosePeer(p.ID)
			}
			if err := h.libp2p.Connect(ctx, p); err != nil && ctx.Err() == nil {
				h.log.Info("peer not connected", "peer", p.ID, "err", err)
			}
		})
	}
	dials.Join()
}
