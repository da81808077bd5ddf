package connlimit

import (
	"cmp"
	"math/rand/v2"
	"net"
	"net/netip"
	"time"
)

// slots is a limited set of connections. The caller must hold Listener.mu.
type slots struct {
	most, perAddress int

	all  []*conn
	from map[netip.Prefix]*source
}

// source counts the connections of an address: an IPv4 address or a /64 of IPv6.
type source struct {
	address     netip.Prefix
	connections int
}

func newSlots(most, perAddress int) *slots {
	return &slots{most: most, perAddress: perAddress, from: make(map[netip.Prefix]*source)}
}

// AddressOf returns what counts as one client: an address of IPv4, or a /64 of IPv6.
func AddressOf(a net.Addr) netip.Prefix {
	tcp, ok := a.(*net.TCPAddr)
	if !ok {
		return netip.Prefix{}
	}
	ip := tcp.AddrPort().Addr().Unmap().WithZone("")
	bits := 64
	if ip.Is4() {
		bits = 32
	}
	p, _ := ip.Prefix(bits) // the zero value for a zero address
	return p
}

// add adds c. If there are too many connections, it returns the one to close, and the reason; c
// itself if all others are trusted.
func (p *slots) add(c *conn) (victim *conn, reason string) {
	address := AddressOf(c.remote)
	from := p.from[address]
	if from == nil {
		from = &source{address: address}
		p.from[address] = from
	}
	switch {
	case from.connections >= p.perAddress && !c.ofProxy:
		victim = cmp.Or(p.worst(from), c)
		reason = reasonAddress
	case len(p.all) >= p.most:
		victim = cmp.Or(p.worst(nil), c)
		reason = reasonFull
	}
	from.connections++
	c.slots = p
	c.from = from
	c.slot = len(p.all)
	p.all = append(p.all, c)
	return victim, reason
}

func (p *slots) remove(c *conn) {
	last := len(p.all) - 1
	p.all[c.slot] = p.all[last]
	p.all[c.slot].slot = c.slot
	p.all[last] = nil
	p.all = p.all[:last]
	c.slots = nil
	c.from.connections--
	if c.from.connections == 0 {
		delete(p.from, c.from.address)
	}
}

// sampleSize is how many connections are compared to choose one, so that the costs do not depend on
// their number.
const sampleSize = 64

// worst returns the connection with the lowest priority in a sample, of one source or of all; nil
// if there is none, or all are trusted.
func (p *slots) worst(from *source) *conn {
	if len(p.all) == 0 {
		return nil
	}
	var worst *conn
	var least priority
	now := time.Now()
	start := rand.IntN(len(p.all))
	for i, seen := 0, 0; i < len(p.all) && seen < sampleSize; i++ {
		c := p.all[(start+i)%len(p.all)]
		ofOtherAddress := from != nil && c.from != from
		if ofOtherAddress || c.trusted.Load() {
			continue
		}
		seen++
		if m := c.priority(now); worst == nil || m.compare(&least) < 0 {
			worst = c
			least = m
		}
	}
	return worst
}

// priority decides which connection is closed: that with the lowest.
type priority struct {
	rank   int // 0: no complete request yet, 1: idle or new, 2: active
	others int // connections of its address, negative
	moved  time.Time
}

// fresh is how long a client usually needs for its first request.
const fresh = time.Second

func (c *conn) priority(now time.Time) priority {
	m := priority{rank: 1, others: -c.from.connections, moved: c.since.Add(time.Duration(c.progress.Load()))}
	if c.ofProxy { // its other connections belong to other clients
		m.others = -1
	}
	switch {
	case c.active.Load() > 0:
		m.rank = 2
	case !c.completed.Load() && !c.requested && now.Sub(c.since) > fresh:
		m.rank = 0
	}
	return m
}

func (m *priority) compare(o *priority) int {
	return cmp.Or(cmp.Compare(m.rank, o.rank), cmp.Compare(m.others, o.others), m.moved.Compare(o.moved))
}
