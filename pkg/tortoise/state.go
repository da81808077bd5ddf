package tortoise

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/smeshery/smeshery/pkg/fixed"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	against int8 = -1
	neutral int8 = 0
	support int8 = 1
)

// block is a block, which votes identify by layer, id and height together.
type block struct {
	id       wire.BlockID
	layer    wire.LayerID
	height   uint64
	margin   fixed.Num
	hare     int8
	validity int8
	// data: the body is stored.
	data bool
	// registered: the block is in its layer. Others are only in votes that are not
	// stored, or in evicted layers.
	registered bool
}

func (b *block) header() wire.Vote {
	return wire.Vote{ID: b.id, LayerID: b.layer, Height: b.height}
}

// compareBlocks defines the order of blocks in a layer and in an opinion.
func compareBlocks(a, b *block) int {
	if c := cmp.Compare(a.height, b.height); c != 0 {
		return c
	}
	return bytes.Compare(a.id[:], b.id[:])
}

// layer is the state of one layer.
type layer struct {
	id         wire.LayerID
	terminated bool
	// linked: the opinion is based on the opinion of the previous layer.
	linked bool
	// pinned: the opinion uses validities at any distance, in the first layer after a
	// recovery.
	pinned        bool
	coin          int8
	refHeight     uint64
	opinion       wire.Hash32
	emptyMargin   fixed.Num
	goodUncounted fixed.Num
	// cast is the weight that has voted on the layer in full mode, without abstentions.
	cast   fixed.Num
	blocks []*block
	// ballots are in the order of arrival. kindAt finds a kind in kinds.
	ballots []row
	kinds   []kind
	kindAt  map[kind]uint32
	// opinions has the opinions of the layer's ballots, sorted by hash.
	opinions []*opinion
	// weights has the weights of all ballots by ATX height; nil after new ballots.
	weights *heightWeights
}

// find returns the block with the identity of a vote.
func (l *layer) find(id wire.BlockID, height uint64) (int, bool) {
	return slices.BinarySearchFunc(l.blocks, height, func(b *block, height uint64) int {
		if c := cmp.Compare(b.height, height); c != 0 {
			return c
		}
		return bytes.Compare(b.id[:], id[:])
	})
}

func (l *layer) block(id wire.BlockID, height uint64) *block {
	if i, ok := l.find(id, height); ok {
		return l.blocks[i]
	}
	return nil
}

func (l *layer) insert(b *block) {
	i, _ := l.find(b.id, b.height)
	l.blocks = slices.Insert(l.blocks, i, b)
}

func (l *layer) findOpinion(hash wire.Hash32) (int, bool) {
	return slices.BinarySearchFunc(l.opinions, hash, func(o *opinion, hash wire.Hash32) int {
		return bytes.Compare(o.hash[:], hash[:])
	})
}

func (l *layer) knownOpinion(hash wire.Hash32) *opinion {
	if i, ok := l.findOpinion(hash); ok {
		return l.opinions[i]
	}
	return nil
}

func (l *layer) addOpinion(o *opinion) {
	if i, ok := l.findOpinion(o.hash); !ok {
		l.opinions = slices.Insert(l.opinions, i, o)
	}
}

// epoch has the values of an epoch's ATXs and beacon.
type epoch struct {
	weight    fixed.Num
	height    uint64
	beacon    wire.Beacon
	hasBeacon bool
	// total is weight as an integer.
	total uint64
	// declarations are by the number of the ATX; the zero value is none. Only strict epochs have them.
	declarations []declaration
	contradicted map[wire.ATXID]struct{}
}
