package p2p

import (
	"maps"
	"sync"
	"time"

	libpeer "github.com/libp2p/go-libp2p/core/peer"
)

const (
	// firstBan is short, because an honest peer with a broken disk or database can look like a liar. Each further ban
	// of a peer is banGrowth times as long, up to longestBan.
	firstBan, longestBan = 2 * time.Minute, 8 * time.Hour
	banGrowth            = 4
	// maxBans limits the remembered bans; keys of peers cost nothing.
	maxBans = 1 << 14
)

// bans has the peers that were caught lying. The zero value has none.
type bans struct {
	mu    sync.Mutex
	peers map[libpeer.ID]ban
}

type ban struct {
	until  time.Time
	length time.Duration
}

// add bans a peer, unless it is banned already, and returns for how long. A ban is forgotten longestBan after its end.
func (b *bans) add(p libpeer.ID, now time.Time) time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	maps.DeleteFunc(b.peers, func(_ libpeer.ID, old ban) bool { return now.Sub(old.until) > longestBan })
	last := b.peers[p]
	if now.Before(last.until) {
		return last.length
	}
	if b.peers == nil || len(b.peers) == maxBans {
		b.peers = make(map[libpeer.ID]ban)
	}
	length := min(max(firstBan, banGrowth*last.length), longestBan)
	b.peers[p] = ban{now.Add(length), length}
	return length
}

func (b *bans) contains(p libpeer.ID, now time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return now.Before(b.peers[p].until)
}

// Ban implements gossip.Network. A direct peer is only disconnected: the operator chose it, and it may be the only one.
func (h *Host) Ban(id, rule string) {
	p, err := libpeer.Decode(id)
	if err != nil {
		return
	}
	var length time.Duration
	if !h.gate.direct[p] {
		length = h.gate.bans.add(p, h.gate.floods.now())
	}
	h.log.Warn("peer banned", "peer", p, "rule", rule, "for", length)
	h.metrics.bans.Inc()
	h.disconnect(p, rule)
}
