package bus

import (
	"context"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// work runs n workers for a mailbox until it is closed and empty. After ctx has ended they drop
// messages, which are not acknowledged then.
func work[T any](ctx context.Context, n int, box *actor.Mailbox[T], do func(T)) {
	var workers sync.WaitGroup
	for range n {
		workers.Go(func() {
			for {
				v, err := box.Receive(context.Background())
				if err != nil {
					return
				}
				if ctx.Err() == nil {
					do(v)
				}
			}
		})
	}
	workers.Wait()
}
