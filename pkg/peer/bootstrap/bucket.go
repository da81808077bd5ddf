package bootstrap

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// bucket has the ids with the same first byte.
type bucket struct {
	// chunks have the ids until finish. They do not grow, so nothing is copied.
	chunks [][]element
	ids    []wire.ATXID
}

// element is an id of a document.
type element struct {
	id wire.ATXID
	// text is a checksum. The schema forbids equal texts, but not different ones for the same id.
	text uint64
}

// maxChunk is the length of the largest chunk. The first ones are smaller, for small documents.
const maxChunk = 512

func (b *bucket) add(id *wire.ATXID, text []byte) {
	n := len(b.chunks)
	if n == 0 || len(b.chunks[n-1]) == cap(b.chunks[n-1]) {
		b.chunks = append(b.chunks, make([]element, 0, min(8*(n+1), maxChunk)))
		n++
	}
	b.chunks[n-1] = append(b.chunks[n-1], element{*id, checksum(text)})
}

// checksum mixes in eight bytes at a time.
func checksum(text []byte) uint64 {
	sum := uint64(len(text))
	mix := func(word uint64) {
		high, low := bits.Mul64(sum^word, 0x9e3779b97f4a7c15)
		sum = high ^ low
	}
	for ; len(text) >= 8; text = text[8:] {
		mix(binary.LittleEndian.Uint64(text))
	}
	for _, c := range text {
		mix(uint64(c))
	}
	return sum
}

// finish sorts the ids, and reports whether their texts differ.
func (b *bucket) finish() bool {
	b.sort()
	var texts []uint64
	if repeats(b.ids) {
		for _, chunk := range b.chunks {
			for i := range chunk {
				texts = append(texts, chunk[i].text)
			}
		}
		slices.Sort(texts)
	}
	b.chunks = nil
	return !repeats(texts)
}

// sort distributes the ids to groups by their next bits. Ids are hashes, so few are left to be compared.
func (b *bucket) sort() {
	size := 0
	for _, chunk := range b.chunks {
		size += len(chunk)
	}
	width := min(bits.Len(uint(size)), 16)
	group := func(e *element) uint16 { return binary.BigEndian.Uint16(e.id[1:]) >> (16 - width) }
	next := make([]int32, 1<<width+1) // the next free place of each group
	for _, chunk := range b.chunks {
		for i := range chunk {
			next[int(group(&chunk[i]))+1]++
		}
	}
	for i := range next[1:] {
		next[i+1] += next[i]
	}
	b.ids = make([]wire.ATXID, size)
	for _, chunk := range b.chunks {
		for i := range chunk {
			at := &next[group(&chunk[i])]
			b.ids[*at] = chunk[i].id
			*at++
		}
	}
	start := int32(0)
	for _, end := range next {
		if end > start+1 {
			slices.SortFunc(b.ids[start:end], func(x, y wire.ATXID) int { return bytes.Compare(x[:], y[:]) })
		}
		start = end
	}
}

// repeats reports whether a sorted list has an element twice.
func repeats[T comparable](sorted []T) bool {
	for i := 1; i < len(sorted); i++ {
		if sorted[i-1] == sorted[i] {
			return true
		}
	}
	return false
}
