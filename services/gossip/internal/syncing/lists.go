package syncing

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/quota"
	"github.com/smeshery/smeshery/internal/platform/spool"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxUnknown is the number of unknown ids of a peer's lists that are in memory at a time, 32 MiB. Further ones wait in
// a file, so that a list of up to 256 MB is requested only once.
const maxUnknown = 1 << 20

// listDisk is the size of the files of all lists. The largest lists of three peers fit at once. A list that does not
// fit is fetched as far as it does, and then requested again, so that liars who fill it cannot stop the others.
const listDisk = 1 << 30

var errListDisk = errors.New("the lists of other peers fill the space for temporary files")

// listing is what remains of a peer's list while it arrives. It must be closed.
type listing struct {
	from  peer.ID
	disk  *quota.Quota[peer.ID]
	known known
	room  int
	// unknown has the first ids that are not known, and overflow the others. matched counts the known ones.
	unknown  []wire.Hash32
	overflow spool.File
	matched  int
	// err is why overflow is not complete.
	err error
	// length counts all ids.
	length int
}

func (s *Syncer) newListing(from peer.ID, k known, room int) *listing {
	return &listing{from: from, disk: s.disk, known: k, room: room}
}

func (l *listing) close() {
	l.overflow.Close()
	l.disk.Release(l.from, l.overflow.Size())
}

// add takes the next piece of the list. It counts known ids, keeps unknown ones in memory while there is room, and
// writes the others to the overflow file.
func (l *listing) add(ids []wire.Hash32) {
	l.length += len(ids)
	var more []byte
	l.known.lookUp(ids, func(id *wire.Hash32, isKnown bool) {
		switch {
		case isKnown:
			l.matched++
		case len(l.unknown) < l.room:
			l.unknown = append(l.unknown, *id)
		default:
			more = append(more, id[:]...)
		}
	})
	if len(more) > 0 && l.err == nil {
		l.err = l.store(more)
	}
}

func (l *listing) store(ids []byte) error {
	if !l.disk.Acquire(l.from, int64(len(ids))) {
		return errListDisk
	}
	n, err := l.overflow.Write(ids)
	l.disk.Release(l.from, int64(len(ids)-n))
	return err
}

// obtainOverflow is obtain for the ids of a list that had no room. It replaces the unknown ids of the list.
func (s *Syncer) obtainOverflow(ctx context.Context, c *claim, l *listing) error {
	if l.err != nil {
		s.deps.Log.Warn("storing the list of a peer failed; it will be requested again", telemetry.KeyErr, l.err)
	}
	if l.overflow.Size() == 0 {
		return l.err
	}
	ids := bufio.NewReaderSize(io.NewSectionReader(&l.overflow, 0, l.overflow.Size()), 64<<10)
	for left := int(l.overflow.Size()) / len(wire.Hash32{}); left > 0 && !c.isDubious(); left -= maxUnknown {
		n := min(left, maxUnknown)
		l.unknown = slices.Grow(l.unknown[:0], n)[:n]
		for i := range l.unknown {
			if _, err := io.ReadFull(ids, l.unknown[i][:]); err != nil {
				return fmt.Errorf("read the rest of a list: %w", err)
			}
		}
		if err := s.obtain(ctx, c, l.sorted()); err != nil {
			return err
		}
	}
	return l.err
}

// sorted returns the unknown ids in the order that the tasks of all peers use, so that they share their requests.
func (l *listing) sorted() []wire.Hash32 {
	slices.SortFunc(l.unknown, func(a, b wire.Hash32) int { return bytes.Compare(a[:], b[:]) })
	l.unknown = slices.Compact(l.unknown)
	return l.unknown
}

func (l *listing) empty() bool { return l.matched+len(l.unknown) == 0 }

// isWhole reports whether the list can come from a node which has synced it: it has nearly all that is known.
func (l *listing) isWhole() bool { return !l.empty() && 10*l.matched >= 9*l.known.count }
