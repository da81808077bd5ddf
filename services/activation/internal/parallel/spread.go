package parallel

import (
	"context"
	"runtime"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Spread calls f for pieces of [0, n) on all cores and returns when all calls have ended. After ctx
// ends it starts no further piece and returns ctx's error.
func Spread(ctx context.Context, n, piece int, f func(from, to int)) error {
	pieces := (n + piece - 1) / piece
	if pieces <= 1 {
		if n > 0 && ctx.Err() == nil {
			f(0, n)
		}
		return ctx.Err()
	}
	var next atomic.Int64
	var group actor.Group
	for range min(pieces, runtime.GOMAXPROCS(0)) {
		group.Spawn(func() {
			for ctx.Err() == nil {
				from := int(next.Add(1)-1) * piece
				if from >= n {
					return
				}
				f(from, min(from+piece, n))
			}
		})
	}
	group.Join()
	return ctx.Err()
}
