package syncing

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxUnknown is the number of unknown ids that are kept of a peer's lists at a time, 32 MiB. A list with more is read
// again when those are stored, which takes far longer than reading it.
const maxUnknown = 1 << 20

// known has the first eight bytes of the ids that the node has of a list, in order. To hide an object by a collision
// takes a great effort, and is possible only for its author.
type known []uint64

func prefix(id *wire.Hash32) uint64 { return binary.BigEndian.Uint64(id[:]) }

// knownOf returns the ids of a list in the store.
func knownOf(ids fetch.IDs, err error) (known, error) {
	if err != nil {
		return nil, err
	}
	k := make(known, 0, ids.Count)
	for piece, err := range ids.Pieces {
		if err != nil {
			return nil, err
		}
		for i := range piece {
			k = append(k, prefix(&piece[i]))
		}
	}
	slices.Sort(k)
	return k, nil
}

// listing is what remains of a peer's list while it arrives.
type listing struct {
	known known
	room  int
	// unknown has the first ids that are not known, matched counts the known ones, and cut is set if there were more.
	unknown []wire.Hash32
	matched int
	cut     bool
	// length counts all ids.
	length int
}

func (l *listing) add(ids []wire.Hash32) {
	l.length += len(ids)
	for i := range ids {
		switch _, ok := slices.BinarySearch(l.known, prefix(&ids[i])); {
		case ok:
			l.matched++
		case len(l.unknown) < l.room:
			l.unknown = append(l.unknown, ids[i])
		default:
			l.cut = true
		}
	}
}

// sorted returns the unknown ids in the order that the tasks of all peers use, so that they share their requests.
func (l *listing) sorted() []wire.Hash32 {
	slices.SortFunc(l.unknown, func(a, b wire.Hash32) int { return bytes.Compare(a[:], b[:]) })
	l.unknown = slices.Compact(l.unknown)
	return l.unknown
}

func (l *listing) empty() bool { return l.matched+len(l.unknown) == 0 }

// whole reports whether the list can be that of a node which has synced it: it has nearly all that is known.
func (l *listing) whole() bool { return !l.empty() && 10*l.matched >= 9*len(l.known) }
