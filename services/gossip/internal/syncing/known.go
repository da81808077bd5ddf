package syncing

import (
	"encoding/binary"
	"errors"
	"math/bits"
	"math/rand/v2"
	"slices"

	"github.com/smeshery/smeshery/pkg/hugepage"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// known has the first eight bytes of the ids that the node has of a list. To hide an object by a collision takes a
// great effort, and is possible only for its author. The zero value has no ids.
//
// It is a hash table with linear probing, because each peer's list of an epoch is millions of look-ups. After knownOf
// it is only read.
type known struct {
	count int
	// slots has the keys; 0 is a free slot.
	slots []uint64
	// multiplier is the secret of the hash, because authors can choose some bits of their ids.
	multiplier uint64
}

// lanes is the number of ids whose slots are loaded at the same time.
const lanes = 64

// knownOf returns the ids of a list in the store.
func knownOf(ids fetch.IDs, err error) (known, error) {
	if err != nil {
		return known{}, err
	}
	k := known{slots: hugepage.Make[uint64](ids.Count + ids.Count/2 + 1), multiplier: rand.Uint64() | 1}
	for piece, err := range ids.Pieces {
		if err != nil {
			return known{}, err
		}
		k.count += len(piece)
		if k.count > ids.Count {
			return known{}, errLongList
		}
		k.lookUp(piece, func(id *wire.Hash32, _ bool) { k.slots[k.search(keyOf(id))] = keyOf(id) })
	}
	return k, nil
}

var errLongList = errors.New("the store lists more ids than it has counted")

// keyOf never returns 0.
func keyOf(id *wire.Hash32) uint64 { return max(binary.BigEndian.Uint64(id[:]), 1) }

// home returns the slot at which a search starts.
func (k *known) home(key uint64) int {
	at, _ := bits.Mul64(key*k.multiplier, uint64(len(k.slots)))
	return int(at)
}

// search returns the slot that has a key, or else the free one that would get it.
func (k *known) search(key uint64) int {
	at := k.home(key)
	for k.slots[at] != key && k.slots[at] != 0 {
		at++
		if at == len(k.slots) {
			at = 0
		}
	}
	return at
}

// lookUp calls visit for each id in order. The time of a look-up is memory latency, and a loop without branches waits
// for that of many ids at once.
func (k *known) lookUp(ids []wire.Hash32, visit func(id *wire.Hash32, isKnown bool)) {
	if len(k.slots) == 0 {
		k = &known{slots: []uint64{0}}
	}
	var atHome [lanes]uint64
	for batch := range slices.Chunk(ids, lanes) {
		for i := range batch {
			atHome[i] = k.slots[k.home(keyOf(&batch[i]))]
		}
		for i := range batch {
			key := keyOf(&batch[i])
			visit(&batch[i], atHome[i] == key || k.slots[k.search(key)] == key)
		}
	}
}
