package survey

import (
	"maps"
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/wire"
)

// peerState is where a peer stands in a poll.
type peerState uint8

const (
	unasked peerState = iota
	// asked and retrying: its task runs, in the first attempt or in a later one.
	asked
	retrying
	// partial and whole: the node has all that the peer lists.
	partial
	whole
	// excluded: it is not asked again.
	excluded
)

var stateAfter = map[Outcome]peerState{
	Failed: retrying, Gone: unasked, Useless: excluded, OmitsAll: partial, Partial: partial, Whole: whole,
}

// poll asks peers for the same lists.
type poll struct {
	cfg   *Config
	goal  Goal
	lists Lists
	peers map[peer.ID]peerState
	// evidence is the best of all answers.
	evidence Evidence
	// began is when the survey began, and lastProgress when a peer last finished, or ATXs arrived.
	began, lastProgress time.Time
}

func newPoll(cfg *Config, goal Goal, began time.Time) *poll {
	return &poll{cfg: cfg, goal: goal, began: began, peers: make(map[peer.ID]peerState)}
}

// restart forgets the lists so far, but not the excluded peers. The next lists are of the epochs from first to last.
func (p *poll) restart(first, last wire.EpochID) {
	p.lists = Lists{First: first, Last: last, Serial: p.lists.Serial + 1}
	p.evidence = NoEvidence
	p.forget(asked, retrying, partial, whole)
}

// forget lets the peers in some states be asked again.
func (p *poll) forget(states ...peerState) {
	maps.DeleteFunc(p.peers, func(_ peer.ID, state peerState) bool { return slices.Contains(states, state) })
}

func (p *poll) count(states ...peerState) (n int) {
	for _, state := range p.peers {
		if slices.Contains(states, state) {
			n++
		}
	}
	return n
}

func (p *poll) hasTask(id peer.ID) bool { return p.peers[id] == asked || p.peers[id] == retrying }

func (p *poll) excludeUnfinished() {
	for id := range p.peers {
		if p.hasTask(id) {
			p.peers[id] = excluded
		}
	}
}

func (p *poll) add(now time.Time, a Answer) {
	p.evidence = max(p.evidence, a.Evidence)
	state := stateAfter[a.Outcome]
	p.peers[a.From] = state
	if state == partial || state == whole {
		p.lastProgress = now
	}
	p.forget(unasked) // peers that come and go must not fill the memory
}

func (p *poll) hasFullQuorum() bool { return p.count(whole) >= catchup.Required(catchup.Panel) }

func (p *poll) hasEnoughLists() bool {
	return p.hasFullQuorum() || p.count(partial, whole) >= p.cfg.MaxLists
}

// isEarly reports whether further peers may still be connecting after a start.
func (p *poll) isEarly(now time.Time) bool { return now.Sub(p.began) < p.cfg.Layer/4 }

// choosePeers returns the peers to ask now: Config.Width of them, and another for each that fails or lists too little.
func (p *poll) choosePeers(view View) (chosen []peer.ID) {
	if p.hasEnoughLists() {
		return nil
	}
	vacancies := p.cfg.Width - p.count(asked, whole)
	for _, id := range view.Connected {
		if len(chosen) < vacancies && p.peers[id] == unasked {
			p.peers[id] = asked
			chosen = append(chosen, id)
		}
	}
	return chosen
}

// noteProgress restarts the time after which the poll ends without the peers that stall.
func (p *poll) noteProgress(view View, newlyAsked int) {
	// Later peers do not count, or a stream of new ones could keep the poll open for ever.
	hasEarlyPeer := newlyAsked > 0 && p.isEarly(view.Now)
	if hasEarlyPeer || view.Busy || p.evidence < PeerDelivered {
		p.lastProgress = view.Now
	}
}

// isOver reports whether waiting longer is useless. A peer that stalls looks like an honest one that is busy, so the
// poll ends without it only after a time in which nothing has arrived, and the node itself was not the cause.
func (p *poll) isOver(now time.Time) bool {
	idle := now.Sub(p.lastProgress)
	unfinished := p.count(asked, retrying)
	finished := p.count(whole)
	switch {
	case p.evidence < PeerDelivered: // the peers that are no witnesses get another chance later
		return p.goal == OnlyWitnesses && p.count(asked) == 0
	case unfinished == 0: // the first peers to connect must not be the only ones that count
		return p.hasFullQuorum() || !p.isEarly(now)
	case finished >= catchup.Required(unfinished+finished):
		return idle >= p.cfg.Layer/4
	}
	return idle >= max(2*p.cfg.Layer, 3*peer.QueueTime)
}
