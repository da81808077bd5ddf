package tortoise

import (
	"github.com/smeshery/smeshery/pkg/hugepage"
	"github.com/smeshery/smeshery/pkg/wire"
)

// recoverBallots adds the ballots of a layer in their order. None may be lost, because later ones get their votes
// from their bases.
func (t *Tortoise) recoverBallots(r Reader, id wire.LayerID, absent references, memory *recoveryMemory) {
	ballots := r.Ballots(id)
	if len(ballots) == 0 {
		return
	}
	l := t.layers.at(id)
	l.ballots = memory.takeRows(len(ballots))
	for i := range ballots {
		if i%lookAhead == 0 {
			t.prepare(r, ballots[i:min(i+lookAhead, len(ballots))], memory)
		}
		b := &ballots[i]
		if !absent.resolve(b) && !t.Knows(b.Ref) {
			absent.read(r, b.Ref)
			absent.resolve(b)
		}
		opinionIsUnknown := id > t.evicted+1 && l.knownOpinion(t.opinionOf(b)) == nil
		if opinionIsUnknown && !t.reproduces(b) {
			t.findVotes(r, b, ballots[i+1:])
		}
		t.recoverBallot(b)
	}
}

// lookAhead is the number of ballots whose memory is loaded at the same time.
const lookAhead = 64

// recoveryMemory is what the layers of a recovery share.
type recoveryMemory struct {
	atxs [lookAhead]wire.ATXID
	// spareRows are not given to a layer yet, and givenRows counts the others.
	spareRows []row
	givenRows int
}

// takeRows returns room for the ballots of a layer. Many layers share an allocation, which can then have huge pages.
// It is freed with the last of them, so that it is only a small part of all.
func (m *recoveryMemory) takeRows(count int) []row {
	const share = 32
	if len(m.spareRows) < count {
		m.spareRows = hugepage.Make[row](max(count, m.givenRows/share))
	}
	rows := m.spareRows[:0:count]
	m.spareRows = m.spareRows[count:]
	m.givenRows += count
	return rows
}

// prepare looks up the ATXs of up to lookAhead ballots of a layer, and loads their slots. One after another, a start
// would spend most of its time waiting for memory.
func (t *Tortoise) prepare(r Reader, ballots []Ballot, memory *recoveryMemory) {
	ids := memory.atxs[:len(ballots)]
	for i := range ballots {
		ids[i] = ballots[i].ATX
	}
	r.ATXsByID(t.epochOf(ballots[0].Layer), ids, func(i int, atx ATX) {
		ballots[i].Smesher = atx.Node
		ballots[i].atx = atxValues{weight: atx.Weight, height: atx.Height, known: true}
	})
	t.places.prefetch(ballots)
}

// findVotes gives a ballot the votes of another one with its opinion. The ballots of a snapshot are not in the order in
// which they were accepted, and only the first one's votes were checked (spec 06 §9.5 step 6).
func (t *Tortoise) findVotes(r Reader, b *Ballot, others []Ballot) {
	for i := range others {
		if t.opinionOf(&others[i]) != t.opinionOf(b) {
			continue
		}
		if other, ok := r.Ballot(others[i].ID); ok && t.reproduces(&other) {
			b.Votes = other.Votes
			return
		}
	}
}

// reproduces reports whether the votes of a stored ballot have its opinion's hash.
func (t *Tortoise) reproduces(b *Ballot) bool {
	base, _ := (&Trial{t: t}).base(b)
	if base == nil {
		return false
	}
	votes, err := t.decodeStored(b, base)
	return err == nil && votes.hash == t.opinionOf(b)
}

// decodeStored decodes votes of which some may be on layers that are evicted by now. If the ballot agreed with this
// node on those, the hashes within the window begin with the node's own, and so are right for ballots that build on it.
func (t *Tortoise) decodeStored(b *Ballot, base *opinion) (*decoded, error) {
	votes, err := t.decodeVotes(base, &b.Votes, b.Layer, 0)
	first := t.evicted + 1
	if err != nil {
		return votes, err
	}
	needsNoRepair := votes.hash == t.opinionOf(b) || votes.start > first || b.Layer == first
	if needsNoRepair {
		return votes, nil
	}
	window := &decoded{
		base: emptyOpinion(first), start: first, from: votes.from, votes: votes.votes[first-votes.start:],
	}
	window.base.hash = t.before
	window.base.hasHash = true
	t.hashVotes(window)
	if window.hash == t.opinionOf(b) {
		return window, nil
	}
	return votes, nil
}

// recoverBallot adds a stored ballot. It returns false if the ballot cannot be used any
// more.
func (t *Tortoise) recoverBallot(b *Ballot) bool {
	t.recovering = true
	defer func() { t.recovering = false }()
	return t.OnBallot(b) == nil
}
