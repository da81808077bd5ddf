package setstream

import (
	"bytes"
	"iter"
	"unsafe"

	"github.com/zeebo/blake3"

	"github.com/smeshery/smeshery/pkg/wire"
)

// IDSize is the number of bytes of an id.
const IDSize = len(wire.ATXID{})

// Bytes returns the memory of ids.
func Bytes(ids []wire.ATXID) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(ids))), IDSize*len(ids))
}

// IDs returns the whole ids in raw, without copying them.
func IDs(raw []byte) []wire.ATXID {
	if len(raw) < IDSize {
		return nil
	}
	return unsafe.Slice((*wire.ATXID)(raw), len(raw)/IDSize)
}

// Hasher computes wire.HashATXList of a stream.
type Hasher struct{ state *blake3.Hasher }

// NewHasher returns the hasher of an empty set.
func NewHasher() Hasher { return Hasher{blake3.New()} }

// Add appends ids.
func (h Hasher) Add(ids []wire.ATXID) { _, _ = h.state.Write(Bytes(ids)) }

// Sum returns the hash of the ids so far.
func (h Hasher) Sum() wire.Hash32 { return wire.Hash32(h.state.Sum(nil)) }

// Hash returns wire.HashATXList of ids, several times faster for a long list.
func Hash(ids []wire.ATXID) wire.Hash32 { return blake3.Sum256(Bytes(ids)) }

// ascending reports whether ids are sorted, and none is below previous.
func ascending(previous *wire.ATXID, ids []wire.ATXID) bool {
	for i := range ids {
		if bytes.Compare(previous[:], ids[i][:]) > 0 {
			return false
		}
		previous = &ids[i]
	}
	return true
}

// A piece has about 10,000 ids, and at most 1 MiB.
const (
	minPiece = 1 << 11
	maxPiece = 1 << 15
)

// Cut divides a stream into pieces whose ends depend on their last id, not on their position. So sets that differ in
// a few ids have most pieces in common.
func Cut(stream iter.Seq[[]wire.ATXID]) iter.Seq[[]wire.ATXID] {
	return func(yield func([]wire.ATXID) bool) { cut(stream, yield) }
}

func cut(stream iter.Seq[[]wire.ATXID], yield func([]wire.ATXID) bool) {
	var piece []wire.ATXID
	for ids := range stream {
		for i := range ids {
			piece = append(piece, ids[i])
			if !isComplete(piece) {
				continue
			}
			if !yield(piece) {
				return
			}
			piece = piece[:0]
		}
	}
	if len(piece) > 0 {
		yield(piece)
	}
}

// isComplete reports whether a piece ends with its last id.
func isComplete(piece []wire.ATXID) bool {
	last := &piece[len(piece)-1]
	isBoundary := last[31] == 0 && last[30]%32 == 0 // true for one of 8,192 ids
	if isBoundary {
		return len(piece) >= minPiece
	}
	return len(piece) >= maxPiece
}
