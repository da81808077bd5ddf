package workerlistener

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// lockedOutInterval is about how often a refused worker would try again.
const lockedOutInterval = 10 * time.Second

var errLockedOut = errclass.New(errclass.NoWorkerListener, offText)

// reportLockedOut reports the workers with data as refused while the listener is off, because they would look silent.
// It returns once there is none, since no worker can join meanwhile.
func (l *Listener) reportLockedOut(ctx context.Context) {
	for {
		workers, err := store.Query[string](ctx, l.deps.DB, statement("joined_with_data"), contract.StorageRole).All()
		if err != nil {
			l.deps.Log.Debug("reading the workers with data failed; retrying", telemetry.KeyErr, err)
		} else if len(workers) == 0 {
			return
		}
		for _, worker := range workers {
			l.noteRefusal(worker, errLockedOut)
		}
		if actor.Sleep(ctx, lockedOutInterval) != nil {
			return
		}
	}
}
