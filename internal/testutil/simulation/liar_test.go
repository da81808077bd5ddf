package simulation

import (
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

// liar is a peer without identities that answers requests falsely. It has the data of a node, and is in
// that node's part of the network.
type liar struct {
	peertest.Peer
	name string
	of   *node
}

// replaceLiar replaces the lying peer, in most cases with a new one, which no node has banned yet.
func (w *network) replaceLiar() {
	var next *liar
	if w.randomBetween(1, 4) > 1 {
		lies := peertest.Lies()
		next = &liar{name: peertest.ID(len(w.nodes) + len(w.story)).String(), of: w.nodes[w.randomBetween(0, 2)]}
		next.Store, next.Lie = served{next.of}, &lies[w.randomBetween(0, len(lies)-1)]
		w.tell("a peer lies with the data of %v: %s", next.of, next.Lie.Name)
	}
	w.do(func() { w.liar = next })
}

// liar returns the lying peer if the process is connected with it, or nil.
func (p *process) liar() *liar {
	if l := p.net.liar; l != nil && l != p.banned && l.of.part == p.part {
		return l
	}
	return nil
}

// ban disconnects a peer, which must be a liar.
func (p *process) ban(name, rule string) {
	for _, n := range p.net.nodes {
		isExcused := p.ctx.Err() != nil || p.net.beyondLimits
		p.net.check(n.name != name || isExcused, p.node, "honest %v is banned: %s", n, rule)
	}
	if l := p.liar(); l != nil && l.name == name {
		p.banned = l
		p.net.bans++
		p.net.log(p.node, "liar banned: %s", rule)
	}
}
