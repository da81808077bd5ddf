package p2p

import (
	"context"
	"log/slog"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

const (
	// checkInterval is the time between checks whether a dial or a search is needed.
	checkInterval = time.Second
	// searchTime bounds a dial, and a search in the DHT.
	searchTime = 30 * time.Second
	// punchTime is for how long a relayed connection may try to become a direct one.
	punchTime = 10 * time.Second
)

// Pauses between attempts.
var (
	// configuredBackoff is for direct peers and bootnodes, without which the node may have no peer.
	configuredBackoff = actor.Backoff{Initial: time.Second, Max: 5 * time.Second}
	// searchBackoff is for the peers of the last run, and for the DHT.
	searchBackoff = actor.Backoff{Initial: time.Second, Max: 20 * time.Second}
)

// keepPeers starts the tasks that keep direct peers connected, and that search for peers whenever there are
// fewer than the minimum (spec 08 §3.3). None waits for another, so that an unreachable peer delays nothing.
func (h *Host) keepPeers(start func(func(context.Context))) {
	repeat := func(b actor.Backoff, needed func() bool, attempt func(ctx context.Context, n int)) {
		start(func(ctx context.Context) { retry(ctx, b, needed, attempt) })
	}
	redial := func(p libpeer.AddrInfo, needed func() bool) {
		repeat(configuredBackoff, func() bool { return !h.connected(p.ID) && needed() },
			func(ctx context.Context, n int) { h.dial(ctx, n, p) })
	}
	for _, p := range h.direct {
		redial(p, always)
	}
	for _, p := range h.bootnodes {
		redial(p, h.hasTooFewPeers)
	}
	// The peers of the last run are only dialled until the node has had enough peers once.
	known := h.loadPeers()
	repeat(searchBackoff, func() bool {
		if !h.hasTooFewPeers() {
			known = nil
		}
		return len(known) > 0
	}, func(ctx context.Context, n int) { h.dial(ctx, n, known...) })
	if h.dht != nil {
		repeat(searchBackoff, func() bool { return h.hasTooFewPeers() && h.dht.RoutingTable().Size() > 0 },
			func(ctx context.Context, _ int) { h.searchDHT(ctx) })
	}
}

func (h *Host) hasTooFewPeers() bool { return len(h.Peers()) < h.cfg.MinPeers }

// retry makes an attempt whenever one is needed, until ctx ends. n counts consecutive attempts, from 1. Each is
// followed by a pause, also for a peer that accepts a connection and closes it at once.
func retry(ctx context.Context, b actor.Backoff, needed func() bool, attempt func(ctx context.Context, n int)) {
	n := 0
	var pause time.Duration
	for actor.Sleep(ctx, pause) == nil {
		if !needed() {
			n = 0
			pause = actor.OnBeat(time.Now(), checkInterval)
			continue
		}
		n++
		attempt(ctx, n)
		pause = b.Pause(n)
	}
}

// dial connects to all of the peers at once and waits for the last. Only the failure of a first attempt is
// worth a line in the log.
func (h *Host) dial(ctx context.Context, attempt int, peers ...libpeer.AddrInfo) {
	level := slog.LevelInfo
	if attempt > 1 {
		level = slog.LevelDebug
	}
	var dials actor.Group
	for _, p := range peers {
		if p.ID == h.libp2p.ID() || !h.gate.admits(p.ID) {
			continue
		}
		dials.Spawn(func() {
			if err := h.connect(ctx, p); err != nil && ctx.Err() == nil {
				h.log.Log(ctx, level, "peer not connected", "peer", p.ID, "err", err)
			}
		})
	}
	dials.Join()
}

func (h *Host) connect(ctx context.Context, p libpeer.AddrInfo) error {
	for _, c := range h.libp2p.Network().ConnsToPeer(p.ID) {
		stat := c.Stat()
		stuckOnRelay := stat.Limited && time.Since(stat.Opened) > punchTime
		if stuckOnRelay && !h.connected(p.ID) {
			_ = c.Close() // holes are punched only for a new relayed connection
		}
	}
	if s, ok := h.libp2p.Network().(*swarm.Swarm); ok {
		s.Backoff().Clear(p.ID) // we pace the dials ourselves; libp2p's backoff grows to five minutes
	}
	ctx, cancel := context.WithTimeout(network.WithAllowLimitedConn(ctx, "a hole is being punched"), searchTime)
	defer cancel()
	return h.libp2p.Connect(ctx, p)
}
