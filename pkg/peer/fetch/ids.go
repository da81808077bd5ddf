package fetch

import (
	"errors"
	"iter"
	"slices"
	"unsafe"

	"github.com/smeshery/smeshery/pkg/wire"
)

// IDs is a list that is read in pieces: the list of an epoch's ATXs has up to 256 MB.
type IDs struct {
	Count int
	// Pieces yields Count ids in all, or ends with an error. A piece is valid until the next one is read.
	Pieces iter.Seq2[[]wire.Hash32, error]
}

// IDsAtOnce is the length of a piece.
const IDsAtOnce = 2048

// IDsOf returns a list that is in memory, without copying it.
func IDsOf[T ~[32]byte](ids []T) IDs {
	return IDs{len(ids), func(yield func([]wire.Hash32, error) bool) {
		for piece := range slices.Chunk(ids, IDsAtOnce) {
			if !yield(unsafe.Slice((*wire.Hash32)(unsafe.Pointer(&piece[0])), len(piece)), nil) {
				return
			}
		}
	}}
}

var errListChanged = errors.New("list changed while it was sent")

// ids writes an id list while it is read (spec 08 §5.3).
func (r *response) ids(list IDs) error {
	r.begin(compactSize(list.Count) + 32*list.Count)
	r.compact(list.Count)
	left := list.Count
	for piece, err := range list.Pieces {
		if err != nil {
			return storeFailed(err)
		}
		left -= len(piece)
		if left < 0 {
			break
		}
		r.bytes(unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(piece))), 32*len(piece)))
		if r.err != nil {
			return r.err
		}
	}
	if left != 0 {
		return errListChanged
	}
	return r.finish()
}
