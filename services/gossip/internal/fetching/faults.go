package fetching

import (
	"errors"
	"io"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// maxFaults is the number of faults for which a peer is banned. An honest peer can have one by accident.
	maxFaults = 3
	// faultMemory is the time without a fault after which the earlier ones are forgotten.
	faultMemory = 5 * time.Minute
	// repeatDelay is the pause before a request that took too long is repeated. With it, three attempts take longer
	// than libp2p needs to notice a dead connection, so that a peer that is merely frozen or cut off is not banned.
	repeatDelay = 3 * time.Second
	// repeatBytes is how much of the response to a repeated request is read.
	repeatBytes = 64 << 10
	// maxBlamed limits the remembered offences.
	maxBlamed = 1 << 14
)

// Rules that this package finds broken.
const (
	ruleMalformed  = "malformed_response"
	ruleWithheld   = "withheld_object"
	ruleSpoiled    = "spoiled_object"
	ruleSlow       = "too_slow"
	ruleUnfinished = "unfinished_set"
)

// Ban disconnects a peer that broke a rule, and refuses it for some time.
func (f *Fetcher) Ban(id peer.ID, rule string) {
	f.deps.Network.Ban(id.String(), rule)
	f.mu.Lock()
	defer f.mu.Unlock()
	if l := f.links[id]; l != nil {
		f.drop(l)
	}
}

// Fault counts something against a peer that an honest one rarely does, and bans it if that happens repeatedly.
func (f *Fetcher) Fault(id peer.ID, rule string) {
	if l := f.linkTo(id); l != nil {
		f.countFault(l, rule)
	}
}

// countFault counts a fault of a peer, and bans the peer at maxFaults recent ones.
func (f *Fetcher) countFault(l *link, rule string) {
	f.mu.Lock()
	if time.Since(l.lastFault) > faultMemory {
		l.faults = 0
	}
	l.faults++
	l.lastFault = time.Now()
	enough := l.faults == maxFaults
	f.mu.Unlock()
	f.deps.Log.Debug("peer is at fault", telemetry.KeyPeer, l.id, "rule", rule)
	if enough {
		f.Ban(l.id, rule)
	}
}

// offence is an object that a peer withheld, or an invalid copy of it with the checksum of its bytes.
type offence struct {
	key
	checksum uint64
}

// blameIfFirst reports whether an offence counts against a peer, which it does only for the first. If several peers
// withhold the same object or send the same invalid copy, they may have accepted what this node does not, and one
// object must not cost the node all its peers. It counts once for each connection, however often the node asks.
func (f *Fetcher) blameIfFirst(l *link, o offence) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if first, ok := f.blamed[o]; ok {
		reconnected := first.id == l.id && first != l
		if !reconnected {
			return false
		}
	}
	// Forgetting all offences at once bounds the memory.
	if len(f.blamed) == maxBlamed {
		clear(f.blamed)
	}
	f.blamed[o] = l
	return true
}

// reportWithheld counts against a holder that it did not deliver an object. Honest peers delete objects of the other
// kinds.
func (f *Fetcher) reportWithheld(l *link, k key) {
	switch k.kind {
	case wire.HintATX, wire.HintPoet, wire.HintBallot, wire.HintMalfeasance:
		if f.blameIfFirst(l, offence{key: k}) {
			f.countFault(l, ruleWithheld)
		}
	default:
	}
}

// retestSlowPeer has a request that took too long repeated, to find out whether to ban the peer. Other work avoids the
// peer meanwhile, and so would never find out. The caller holds the lock.
func (f *Fetcher) retestSlowPeer(l *link, c call) {
	if l.suspect || f.ctx.Err() != nil {
		return
	}
	l.suspect = true
	lane := l.lane(c.protocol)
	f.working.Spawn(func() {
		slow := f.failsAgain(l, lane, c)
		f.mu.Lock()
		l.suspect = false
		slow = slow && f.anotherAnswers(l)
		f.mu.Unlock()
		if slow {
			f.Ban(l.id, ruleSlow)
		}
	})
}

// failsAgain reports whether all repeats of a request take too long.
func (f *Fetcher) failsAgain(l *link, n *lane, repeat call) bool {
	// Only the start of the response is read, and dropped.
	repeat.memory = nil
	repeat.limit = repeatBytes
	repeat.read = func(response io.Reader) error {
		_, err := io.CopyN(io.Discard, response, repeatBytes)
		if errors.Is(err, io.EOF) {
			return nil
		}
		return err
	}
	for range maxFaults - 1 {
		if actor.Sleep(l.ctx, repeatDelay) != nil || n.acquire(l.ctx) != nil {
			return false
		}
		r, err := f.exchange(l.ctx, l, repeat)
		n.release()
		timedOut := err != nil && time.Since(r.sent) >= f.cfg.Timeout
		if !timedOut || l.ctx.Err() != nil {
			return false
		}
	}
	return true
}

// anotherAnswers reports whether the node's own connection is known to work. The caller holds the lock.
func (f *Fetcher) anotherAnswers(l *link) bool {
	for _, other := range f.links {
		answers := other.answered && !other.suspect
		if other != l && answers {
			return true
		}
	}
	return false
}
