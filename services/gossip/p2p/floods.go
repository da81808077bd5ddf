package p2p

import (
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
)

const (
	// maxExcess is how often a peer may exceed limits within excessWindow: more than an honest one
	// that syncs from this node, and less than one that sends all the time.
	maxExcess    = 1000
	excessWindow = 10 * time.Second
	// largeExcess is for what no honest peer sends more than once.
	largeExcess = maxExcess / 10
	// streamExcess is for each stream of gossip, because each has new limits. An honest peer opens
	// one when it connects.
	streamExcess = maxExcess / 20
	// exclusion is how long a peer that sent too much may not return.
	exclusion = time.Minute
)

// floods counts how often each peer exceeds a limit. Limits protect the other peers from it, but it
// still costs CPU time.
type floods struct {
	// now is the clock of the limits for gossip, and of their excesses.
	now func() time.Time

	mu     sync.Mutex
	since  time.Time
	counts map[libpeer.ID]int // since that time
	// excluded peers, each until a time.
	excluded map[libpeer.ID]time.Time
}

func newFloods() *floods {
	return &floods{now: time.Now, counts: make(map[libpeer.ID]int), excluded: make(map[libpeer.ID]time.Time)}
}

// addExcess counts n excesses at a time. It returns true if the peer is excluded from now on.
func (f *floods) addExcess(p libpeer.ID, n int, now time.Time) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if now.Sub(f.since) > excessWindow {
		f.since = now
		clear(f.counts)
	}
	f.counts[p] += n
	if f.counts[p] <= maxExcess {
		return false
	}
	delete(f.counts, p)
	for id, until := range f.excluded {
		if now.After(until) {
			delete(f.excluded, id)
		}
	}
	f.excluded[p] = now.Add(exclusion)
	return true
}

func (f *floods) excludes(p libpeer.ID, now time.Time) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return now.Before(f.excluded[p])
}

// addExcess counts that a peer exceeded a limit n times, and disconnects it if it does so all the time.
func (h *Host) addExcess(p libpeer.ID, n int) {
	if h.gate.floods.addExcess(p, n, h.gate.floods.now()) {
		h.disconnect(p, "it exceeds limits all the time")
	}
}

// countStreams finds peers that open streams and do not use them.
func (h *Host) countStreams() {
	for _, p := range h.libp2p.Network().Peers() {
		streams := 0
		_ = h.libp2p.Network().ResourceManager().ViewPeer(p, func(s network.PeerScope) error {
			streams = s.Stat().NumStreamsInbound
			return nil
		})
		if streams > maxPeerStreams/2 {
			h.addExcess(p, maxExcess/2)
		}
	}
}
