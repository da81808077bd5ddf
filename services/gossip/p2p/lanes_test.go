package p2p

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/services/gossip/internal/topics"
)

// inValidation returns the number of a topic's messages that are being validated, or wait in a lane.
func inValidation(h *Host, topic contract.GossipTopic) (n int) {
	l := h.pubsub.Load().mesh.validator.topics[topics.Names(&h.cfg.Network)[topic]].lanes
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, own := range l.peers {
		n += own.used + len(own.queue)
	}
	return n
}

// In each case the peer a occupies its lane with a large message, and the message m waits behind it.
func TestLanes_WaitingMessage(t *testing.T) {
	for name, c := range map[string]struct {
		busy      time.Duration
		gone      libpeer.ID
		duplicate bool // b delivers m, while its own lane is occupied for 20 s
		sender    libpeer.ID
		after     time.Duration
	}{
		"in order":           {busy: time.Second, sender: "a", after: time.Second},
		"too long":           {busy: time.Hour, after: maxWait},
		"disconnected":       {busy: time.Second, gone: "a", after: time.Second},
		"other lane first":   {busy: time.Hour, duplicate: true, sender: "b", after: 20 * time.Second},
		"own lane first":     {busy: time.Second, duplicate: true, sender: "a", after: time.Second},
		"other sender stays": {busy: time.Second, gone: "a", duplicate: true, sender: "b", after: 20 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l, start := newLanes(2, func(p libpeer.ID) bool { return p != c.gone }), time.Now()
				var all sync.WaitGroup
				for p, busy := range map[libpeer.ID]time.Duration{"a": c.busy, "b": 20 * time.Second} {
					all.Go(func() {
						l.do(t.Context(), p, string(p), placeBytes, func(libpeer.ID) { time.Sleep(busy) })
					})
				}
				synctest.Wait()
				var sender libpeer.ID
				var after time.Duration
				all.Go(func() {
					l.do(t.Context(), "a", "m", 1, func(p libpeer.ID) { sender += p })
					after = time.Since(start)
				})
				synctest.Wait()
				if c.duplicate {
					l.duplicate("b", "m")
					l.duplicate("b", "m")
					l.mu.Lock()
					queued := len(l.peers["b"].queue)
					l.mu.Unlock()
					require.Equal(t, 1, queued)
				}
				all.Wait()
				require.Equal(t, c.sender, sender)
				require.Equal(t, c.after, after)
				require.Empty(t, l.peers)
				require.Empty(t, l.waiting)
			})
		})
	}
}
