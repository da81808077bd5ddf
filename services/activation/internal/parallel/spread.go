package parallel

import (
	"context"
	"runtime"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Spread calls work for pieces of [0, n) on all cores and returns when all calls have ended. After ctx
// ends it starts no further piece and returns ctx's error.
func Spread(ctx context.Context, n, pieceSize int, work func(from, to int)) error {
	pieces := (n + pieceSize - 1) / pieceSize
	if pieces <= 1 {
		if n > 0 && ctx.Err() == nil {
			work(0, n)
		}
		return ctx.Err()
	}
	var claimed atomic.Int64
	var group actor.Group
	for range min(pieces, runtime.GOMAXPROCS(0)) {
		group.Spawn(func() {
			for ctx.Err() == nil {
				from := int(claimed.Add(1)-1) * pieceSize
				if from >= n {
					return
				}
				work(from, min(from+pieceSize, n))
			}
		})
	}
	group.Join()
	return ctx.Err()
}
