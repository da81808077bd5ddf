package p2p

import (
	"context"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/protocol/ping"
)

// pingTimeout is for a search in the DHT, too.
const pingTimeout = 10 * time.Second

// pingPeers returns the configured peers. Ids that are invalid are left out.
func (h *Host) pingPeers() (out []libpeer.ID) {
	for _, id := range h.cfg.PingPeers {
		p, err := libpeer.Decode(id)
		if err != nil {
			h.log.Warn("peer to ping ignored: expected a peer id", "peer", id, "err", err)
			continue
		}
		out = append(out, p)
	}
	return out
}

// ping pings a peer until ctx ends, and connects to it whenever it is not (spec 08 §13).
func (h *Host) ping(ctx context.Context, p libpeer.ID) {
	h.libp2p.ConnManager().Protect(p, "spacemesh-ping")
	reached := true
	every(ctx, h.cfg.PingInterval, func() {
		rtt, err := h.pingOnce(ctx, p)
		h.metrics.pings.WithLabelValues(outcome(err == nil)).Inc()
		replied := err == nil
		if replied == reached || ctx.Err() != nil { // only changes are logged
			return
		}
		reached = replied
		if reached {
			h.log.Info("peer replies to pings again", "peer", p, "rtt", rtt)
		} else {
			h.log.Warn("peer does not reply to pings", "peer", p, "reason", err)
		}
	})
}

func (h *Host) pingOnce(ctx context.Context, p libpeer.ID) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	if h.dht != nil && h.libp2p.Network().Connectedness(p) == network.NotConnected {
		info, err := h.dht.FindPeer(ctx, p)
		if err != nil {
			return 0, err
		}
		if err := h.connect(ctx, info); err != nil {
			return 0, err
		}
	}
	r, ok := <-ping.Ping(ctx, h.libp2p, p)
	if !ok {
		return 0, ctx.Err()
	}
	return r.RTT, r.Error
}
