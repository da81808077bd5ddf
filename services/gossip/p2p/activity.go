package p2p

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/metrics"
	"github.com/libp2p/go-libp2p/core/network"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/protocol/holepunch"

	"github.com/smeshery/smeshery/internal/contract"
)

// activity has the counters of spec 08 §13: what is exchanged with each peer, and by each protocol.
// It is libp2p's metrics.Reporter, of which the library only calls the methods here.
type activity struct {
	metrics.Reporter

	mu        sync.Mutex
	protocols map[protocol.ID]*traffic
	peers     map[libpeer.ID]*peerActivity
}

type peerActivity struct {
	traffic
	// client are requests to the peer, server those that it sent.
	client, server contract.RequestStats
	// punched: the peer's direct connections were made through NATs.
	punched bool
}

func newActivity() *activity {
	return &activity{protocols: make(map[protocol.ID]*traffic), peers: make(map[libpeer.ID]*peerActivity)}
}

// traffic is sent and received bytes.
type traffic struct{ sent, received counter }

// counter counts bytes and has moving averages of their rates, for each of ratePeriods.
type counter struct {
	total, last uint64
	rates       [len(ratePeriods)]float64
}

// ratePeriods are the periods over which the API averages rates, in seconds.
var ratePeriods = [...]float64{10, 300}

// updateRates updates the averages. It is called once a second.
func (c *counter) updateRates() {
	for i, period := range ratePeriods {
		c.rates[i] += (float64(c.total-c.last) - c.rates[i]) / period
	}
	c.last = c.total
}

func (t *traffic) describe() contract.Traffic {
	return contract.Traffic{
		Sent: t.sent.total, SendRate: t.sent.describe(), Received: t.received.total, ReceiveRate: t.received.describe(),
	}
}

func (c *counter) describe() contract.Rates {
	return contract.Rates{Short: uint64(c.rates[0]), Long: uint64(c.rates[1])}
}

// ofProtocol returns the traffic of a protocol. The caller holds the lock.
func (a *activity) ofProtocol(id protocol.ID) *traffic {
	if id == "" { // it is being negotiated
		id = contract.OtherTraffic
	}
	if a.protocols[id] == nil {
		a.protocols[id] = new(traffic)
	}
	return a.protocols[id]
}

// ofPeer returns the activity of a peer. The caller holds the lock.
func (a *activity) ofPeer(p libpeer.ID) *peerActivity {
	if a.peers[p] == nil {
		a.peers[p] = new(peerActivity)
	}
	return a.peers[p]
}

// LogSentMessage implements metrics.Reporter. It counts all messages.
func (a *activity) LogSentMessage(size int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.ofProtocol(contract.TotalTraffic).sent.total += uint64(size)
}

// LogRecvMessage implements metrics.Reporter. It counts all messages.
func (a *activity) LogRecvMessage(size int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.ofProtocol(contract.TotalTraffic).received.total += uint64(size)
}

// LogSentMessageStream implements metrics.Reporter.
func (a *activity) LogSentMessageStream(size int64, id protocol.ID, p libpeer.ID) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.ofProtocol(id).sent.total += uint64(size)
	a.ofPeer(p).sent.total += uint64(size)
}

// LogRecvMessageStream implements metrics.Reporter.
func (a *activity) LogRecvMessageStream(size int64, id protocol.ID, p libpeer.ID) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.ofProtocol(id).received.total += uint64(size)
	a.ofPeer(p).received.total += uint64(size)
}

// requested counts a request to a peer, served one that it sent.
func (a *activity) requested(p libpeer.ID, since time.Time, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	count(&a.ofPeer(p).client, since, err)
}

func (a *activity) served(p libpeer.ID, since time.Time, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	count(&a.ofPeer(p).server, since, err)
}

func count(s *contract.RequestStats, since time.Time, err error) {
	s.Took += time.Since(since)
	if err != nil {
		s.Failed++
		return
	}
	s.Succeeded++
}

// Trace implements holepunch.EventTracer.
func (a *activity) Trace(e *holepunch.Event) {
	end, ok := e.Evt.(*holepunch.EndHolePunchEvt)
	if !ok || !end.Success {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.ofPeer(e.Remote).punched = true
}

// measure updates rates until ctx ends, and forgets lost peers.
func (a *activity) measure(ctx context.Context, n network.Network) {
	every(ctx, time.Second, func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		maps.DeleteFunc(a.peers, func(p libpeer.ID, _ *peerActivity) bool { return len(n.ConnsToPeer(p)) == 0 })
		for _, p := range a.peers {
			p.sent.updateRates()
			p.received.updateRates()
		}
		for _, t := range a.protocols {
			t.sent.updateRates()
			t.received.updateRates()
		}
	})
}
