package peer

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// RedundantPeers is the number of peers to which the same request is sent (spec 08 §7.3).
const RedundantPeers = 5

// record has the statistics of requests to a peer; durations are in nanoseconds.
type record struct {
	successes, failures int
	latency             float64
}

// Ranking sorts connected peers by latency and success of requests (spec 08 §7.3). It
// is not safe for concurrent use.
type Ranking struct {
	peers   map[ID]*record
	latency float64
}

// NewRanking returns a ranking without peers.
func NewRanking() *Ranking { return &Ranking{peers: map[ID]*record{}} }

// Connect adds a peer. The caller calls it for the first unlimited connection.
func (r *Ranking) Connect(id ID) {
	if r.peers[id] == nil {
		r.peers[id] = &record{}
	}
}

// Disconnect removes a peer after its last connection was closed.
func (r *Ranking) Disconnect(id ID) { delete(r.peers, id) }

// Requested records a request with its duration, the size of the response in bytes, and
// whether it succeeded.
func (r *Ranking) Requested(id ID, took time.Duration, size int, ok bool) {
	p := r.peers[id]
	if p == nil {
		return
	}
	if ok {
		p.successes++
	} else {
		p.failures++
	}
	scaled := float64(took / time.Duration(max(size/1024, 1)))
	p.latency = average(p.latency, scaled, 10)
	r.latency = average(r.latency, scaled, 25)
}

// average returns a moving average that starts at its first value.
func average(mean, value, window float64) float64 {
	if mean == 0 {
		return value
	}
	return mean + (value-mean)/window
}

// cost returns the sort key of a peer: low for good and for new peers.
func (r *Ranking) cost(p *record) float64 {
	total := p.successes + p.failures
	if total == 0 {
		return 0.9 * r.latency
	}
	return p.latency + float64(p.failures)/float64(total)*r.latency
}

// Order returns all peers, the best first.
func (r *Ranking) Order() []ID { return r.sorted(slices.Collect(maps.Keys(r.peers))) }

func (r *Ranking) sorted(ids []ID) []ID {
	slices.SortFunc(ids, func(a, b ID) int {
		return cmp.Or(cmp.Compare(r.cost(r.peers[a]), r.cost(r.peers[b])), cmp.Compare(a, b))
	})
	return ids
}

// BestOf returns the best connected peer of ids; ok is false if none is connected.
func (r *Ranking) BestOf(ids []ID) (best ID, ok bool) {
	for _, id := range ids {
		p := r.peers[id]
		if p == nil {
			continue
		}
		if !ok || cmp.Or(cmp.Compare(r.cost(p), r.cost(r.peers[best])), cmp.Compare(id, best)) < 0 {
			best = id
			ok = true
		}
	}
	return best, ok
}

// Target returns the peer to request a hash from: the best connected holder, else one
// of the best peers, selected by random, which must be uniform and secret. It returns
// only peers that may be asked; ok is false without any.
func (r *Ranking) Target(holders []ID, ask func(ID) bool, random uint64) (target ID, ok bool) {
	others := func(id ID) bool { return !ask(id) }
	if id, ok := r.BestOf(slices.DeleteFunc(slices.Clone(holders), others)); ok {
		return id, true
	}
	best := slices.DeleteFunc(r.Order(), others)
	if best = best[:min(RedundantPeers, len(best))]; len(best) == 0 {
		return "", false
	}
	return best[random%uint64(len(best))], true
}
