package differential_test

import (
	"math"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// setOf names a set with the one ATX of another identity, which targets a later epoch.
func (b *ballot) setOf(distance int) *ballot {
	e := b.epoch + wire.EpochID(distance)
	return b.declare(e, 1, b.c.member(e).last())
}

func (b *ballot) mangleSet(change func([]byte) []byte) {
	hash := b.EpochData.ActiveSetHash
	b.c.store.put(hash, change(b.c.store.get(hash)))
}

func (c *trial) weightless(target wire.EpochID) wire.ATXID {
	s := c.smesher()
	s.ticks = 0
	return c.activate(s, target)
}

var sets = []row[*ballot]{
	{"missing", func(b *ballot) { b.EpochData.ActiveSetHash = b.c.random() }},
	{"trailing byte", func(b *ballot) { b.mangleSet(extended) }},
	{"last byte missing", func(b *ballot) { b.mangleSet(truncated) }},
	{"another hash", func(b *ballot) { b.mangleSet(func(raw []byte) []byte { raw[9]++; return raw }) }},
	{"not sorted", func(b *ballot) {
		atxs := []wire.ATXID{b.AtxID, b.c.foreignATX(b.epoch - 1)}
		slices.SortFunc(atxs, func(x, y wire.ATXID) int { return wire.Compare(y, x) })
		b.repeat(2).EpochData.ActiveSetHash = b.c.set(b.epoch, atxs)
	}},
	{"one ATX twice", func(b *ballot) { b.repeat(2) }},
	{"one ATX twice, but counted once", func(b *ballot) { b.declare(b.epoch, 1, b.AtxID, b.AtxID) }},
	{"one ATX 20000 times", func(b *ballot) {
		b.declare(b.epoch, 1, append(slices.Repeat([]wire.ATXID{b.c.weightless(b.epoch)}, 20_000), b.AtxID)...)
	}},
	{"an ATX to fetch", func(b *ballot) { b.declare(b.epoch, 2, b.AtxID, b.c.foreignATX(b.epoch-1)) }},
	{"a missing ATX", func(b *ballot) { b.declare(b.epoch, 1, b.AtxID, b.c.missingATX()) }},
	{"a forged ATX", func(b *ballot) { b.declare(b.epoch, 2, b.AtxID, b.c.forgedATX(b.epoch-1)) }},
	{"the golden ATX", func(b *ballot) { b.declare(b.epoch, 1, b.AtxID, b.c.golden()) }},
	{"no weight", func(b *ballot) { b.declare(b.epoch, 1, b.c.weightless(b.epoch)) }},
	{"without the own ATX", func(b *ballot) { b.setOf(0) }},
	{"of the epoch before", func(b *ballot) { b.setOf(-1) }},
	{"of an epoch before the window", func(b *ballot) { b.setOf(-3) }},
	{"of the next epoch", func(b *ballot) { b.setOf(1) }},
	{"of the epoch after the next", func(b *ballot) { b.setOf(2) }},
	{"of two epochs", func(b *ballot) { b.declare(b.epoch, 2, b.AtxID, b.c.foreignATX(b.epoch)) }},
	{"states epoch 0", func(b *ballot) { b.declare(0, 1, b.AtxID) }},
	{"states the next epoch", func(b *ballot) { b.declare(b.epoch+1, 1, b.AtxID) }},
	{"states the largest epoch", func(b *ballot) { b.declare(math.MaxUint32, 1, b.AtxID) }},
}
