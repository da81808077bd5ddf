package settest

import (
	"encoding/binary"
	"iter"
	"math"
	"math/rand/v2"

	"github.com/smeshery/smeshery/pkg/wire"
)

// IDs returns n sorted ids that look random. They are the same for the same n.
func IDs(n int) []wire.ATXID {
	ids := make([]wire.ATXID, n)
	random := rand.New(rand.NewPCG(uint64(n), 0))
	for i := range ids {
		binary.BigEndian.PutUint64(ids[i][:], math.MaxUint64/uint64(n)*uint64(i))
		for at := 8; at < len(ids[i]); at += 8 {
			binary.BigEndian.PutUint64(ids[i][at:], random.Uint64())
		}
	}
	return ids
}

// Stream returns a stream of ids that are in memory.
func Stream(ids []wire.ATXID) iter.Seq[[]wire.ATXID] {
	return func(yield func([]wire.ATXID) bool) { yield(ids) }
}
