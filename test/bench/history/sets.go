package history

import (
	"iter"

	"github.com/zeebo/blake3"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Set is an active set, which is read from a table.
type Set struct {
	Hash wire.Hash32

	epoch   *epoch
	omitted int
	// header precedes the ids in the encoded set.
	header []byte
}

// Set returns the active set of an epoch that lacks its lowest ids.
func (h *History) Set(target wire.EpochID, omitted int) *Set {
	s := &Set{epoch: h.epochs[target], omitted: omitted}
	s.header = codec.AppendCompact(codec.MustEncode(&target), uint64(s.epoch.size-omitted))
	hash := blake3.New()
	for ids := range s.epoch.sorted.pieces(omitted, s.epoch.size) {
		_, _ = hash.Write(bytesOf(ids))
	}
	hash.Sum(s.Hash[:0])
	return s
}

// Sets returns the active sets that the ballots of an epoch name.
func (h *History) Sets(target wire.EpochID) []*Set { return h.epochs[target].sets[:] }

// Size returns the length of the encoded set.
func (s *Set) Size() int { return len(s.header) + 32*(s.epoch.size-s.omitted) }

// Part returns at most length bytes of the encoded set.
func (s *Set) Part(offset, length int) []byte {
	part := make([]byte, max(0, min(length, s.Size()-offset)))
	n := copy(part, s.header[min(offset, len(s.header)):])
	if n < len(part) {
		s.epoch.sorted.readAt(part[n:], 32*s.omitted+offset+n-len(s.header))
	}
	return part
}

// ATXIDs returns the number of ATXs that target an epoch, and their ids in pieces, in no order.
func (h *History) ATXIDs(target wire.EpochID) (int, iter.Seq[[]wire.Hash32]) {
	e := h.epochs[target]
	if e == nil {
		return 0, func(func([]wire.Hash32) bool) {}
	}
	return e.size, e.atxs.pieces(0, e.size)
}
