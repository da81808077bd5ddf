package blob

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
)

// Range has the bytes of an object from Offset on, at most Length.
type Range struct{ Offset, Length int }

// Part is a part of an object's bytes.
type Part struct {
	Key []byte
	// Size is the length of the whole object.
	Size int
	Data []byte
}

// Read reads a part of each object. The parameters of the query are the keys, the position of the
// first byte, which is 1 in SQL, and the length. Its columns match the fields of Part.
func Read(ctx context.Context, q store.Querier, sql string, keys [][]byte, r Range) ([]Part, error) {
	return store.Query[Part](ctx, q, sql, keys, r.Offset+1, r.Length).All()
}
