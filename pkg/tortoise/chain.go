package tortoise

import (
	"encoding/binary"

	"github.com/smeshery/smeshery/pkg/wire"
)

// segmentSize is the maximum number of layers in a segment.
const segmentSize = 64

// layerVote is the vote on one layer. It does not change after it is stored.
type layerVote struct {
	abstain bool
	// support is in the order of compareBlocks; all other blocks are voted against.
	support []*block
}

// The votes without support, which all chains share.
var (
	againstAll = &layerVote{}
	abstention = &layerVote{abstain: true}
)

// hash returns the opinion hash after the layer (spec 06 §9.3).
func (v *layerVote) hash(prev wire.Hash32, hasPrev bool, buf []byte) (wire.Hash32, []byte) {
	buf = startOpinion(buf, prev, hasPrev)
	for _, b := range v.support {
		buf = appendSupport(buf, b.id, b.height)
	}
	if v.abstain && len(v.support) == 0 {
		buf = append(buf, 0)
	}
	return wire.Sum(buf), buf
}

func startOpinion(buf []byte, prev wire.Hash32, hasPrev bool) []byte {
	buf = buf[:0]
	if hasPrev {
		buf = append(buf, prev[:]...)
	}
	return buf
}

func appendSupport(buf []byte, id wire.BlockID, height uint64) []byte {
	return binary.LittleEndian.AppendUint64(append(buf, id[:]...), height)
}

// OpinionHash returns the opinion hash of a layer (spec 06 §9.3). prev is the opinion hash of the
// previous layer, nil for the first; supported blocks must be in ascending (height, id)
// order.
func OpinionHash(prev *wire.Hash32, abstain bool, supported []wire.Vote) wire.Hash32 {
	vote := layerVote{abstain: abstain}
	for _, v := range supported {
		vote.support = append(vote.support, &block{id: v.ID, height: v.Height})
	}
	var before wire.Hash32
	if prev != nil {
		before = *prev
	}
	hash, _ := vote.hash(before, prev != nil, nil)
	return hash
}

// slots has the votes of up to segmentSize layers from an aligned one. Several segments
// may share slots; only free entries at the end are written.
type slots struct {
	used  int
	votes [segmentSize]*layerVote
}

// segment is a part of a chain: the votes of layers first, first+1 … inside one aligned
// range of segmentSize layers, after an older segment.
//
// The opinion hash is stored for the start of a segment and the end of a chain; hashes
// between them are computed again when a ballot needs them.
type segment struct {
	prev    *segment
	first   wire.LayerID
	hash    wire.Hash32
	hasHash bool
	// retained: reachable from a stored ballot, so that eviction finds it.
	retained bool
	slots    *slots
}

func aligned(layer wire.LayerID) wire.LayerID { return layer - layer%segmentSize }

func (s *segment) at(layer wire.LayerID) *layerVote { return s.slots.votes[layer%segmentSize] }

// chain has the votes of a ballot on the layers before its layer; end is the first
// layer without a vote. Without a tail it is empty.
type chain struct {
	tail *segment
	end  wire.LayerID
}

// opinion is a chain with its signed hash. Ballots in a layer with equal votes share
// it.
type opinion struct {
	chain
	hash    wire.Hash32
	hasHash bool
	// trusted: hash was read from storage and may differ from the hash of the chain.
	trusted bool
	// abstainLow to abstainHigh is a range with all layers on which the chain abstains;
	// empty if low > high.
	abstainLow, abstainHigh wire.LayerID
}

// find returns the segment with the vote on a layer, and the end of its votes.
func (c chain) find(layer wire.LayerID) (*segment, wire.LayerID) {
	end := c.end
	if layer >= end {
		return nil, 0
	}
	for s := c.tail; s != nil; s = s.prev {
		if s.first <= layer {
			return s, end
		}
		end = s.first
	}
	return nil, 0
}

// vote returns the vote on a layer, nil outside of the chain.
func (c chain) vote(layer wire.LayerID) *layerVote {
	if s, _ := c.find(layer); s != nil {
		return s.at(layer)
	}
	return nil
}

// firstFrom returns the oldest layer from low on with a vote, or the end of the chain.
func (c chain) firstFrom(low wire.LayerID) wire.LayerID {
	first := c.end
	for s := c.tail; s != nil; s = s.prev {
		if first = s.first; first <= low {
			return min(low, c.end)
		}
	}
	return first
}

// abstainsOn reports whether the chain abstains on a layer.
func (o *opinion) abstainsOn(layer wire.LayerID) bool {
	if layer < o.abstainLow || layer > o.abstainHigh {
		return false
	}
	vote := o.vote(layer)
	return vote != nil && vote.abstain
}

// hashBefore returns the opinion hash before a layer; ok is false at the start of the
// chain.
func (o *opinion) hashBefore(layer wire.LayerID, buf []byte) (hash wire.Hash32, ok bool, scratch []byte) {
	if layer >= o.end {
		return o.hash, o.hasHash, buf
	}
	s, _ := o.find(layer)
	if s == nil {
		return hash, false, buf
	}
	hash = s.hash
	ok = s.hasHash
	for at := s.first; at < layer; at++ {
		hash, buf = s.at(at).hash(hash, ok, buf)
		ok = true
	}
	return hash, ok, buf
}

// builder appends votes to the unchanged part of a base, and shares as much as possible.
type builder struct {
	base *opinion
	tail *segment
	next wire.LayerID
	// owned: tail was created here and may be changed.
	owned bool
}

// build returns a chain with base before start and votes from start on. marks has the
// hashes before the aligned layers in votes, in order, and before is the hash before
// start.
func build(
	base *opinion, start wire.LayerID, votes []*layerVote, before wire.Hash32, hasBefore bool, marks []wire.Hash32,
) chain {
	b := builder{base: base, tail: base.tail, next: start}
	// A trusted hash must be stored at the start of a segment.
	trusted := base.trusted && start >= base.end
	for b.tail != nil && b.tail.first >= start {
		trusted = b.tail.first == start
		b.tail = b.tail.prev
	}
	needsNewSegment := b.tail == nil || aligned(b.tail.first) != aligned(start) || trusted
	if needsNewSegment {
		b.open(before, hasBefore, votes)
	}
	return b.finish(votes, marks)
}

// finish appends votes and returns the chain.
func (b *builder) finish(votes []*layerVote, marks []wire.Hash32) chain {
	for i, vote := range votes {
		if i > 0 && b.next%segmentSize == 0 {
			b.open(marks[0], true, votes[i:])
			marks = marks[1:]
		}
		b.add(vote)
	}
	return chain{tail: b.tail, end: b.next}
}

// open starts a segment. It shares the base's slots if they have the same votes.
func (b *builder) open(hash wire.Hash32, hasHash bool, votes []*layerVote) {
	s := &segment{prev: b.tail, first: b.next, hash: hash, hasHash: hasHash}
	b.tail = s
	b.owned = true
	if same, end := b.base.find(b.next); same != nil {
		n := min(int(aligned(b.next)+segmentSize-b.next), len(votes))
		if int(end-b.next) >= n && agree(same, b.next, votes[:n]) {
			s.slots = same.slots
		}
	}
}

func agree(s *segment, first wire.LayerID, votes []*layerVote) bool {
	for i, vote := range votes {
		if s.at(first+wire.LayerID(i)) != vote {
			return false
		}
	}
	return true
}

func (b *builder) add(vote *layerVote) {
	slot := int(b.next % segmentSize)
	b.next++
	s := b.tail.slots
	alreadyStored := s != nil && s.used > slot && s.votes[slot] == vote
	if alreadyStored {
		return
	}
	if s == nil || s.used != slot {
		fresh := &slots{used: slot}
		if s != nil {
			copy(fresh.votes[:slot], s.votes[:slot])
		}
		if b.owned {
			b.tail.slots = fresh
		} else {
			old := b.tail
			b.tail = &segment{prev: old.prev, first: old.first, hash: old.hash, hasHash: old.hasHash, slots: fresh}
			b.owned = true
		}
	}
	b.tail.slots.votes[slot] = vote
	b.tail.slots.used++
}
