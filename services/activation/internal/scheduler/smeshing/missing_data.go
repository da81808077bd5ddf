package smeshing

import (
	"cmp"
	"context"
	"fmt"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
)

const noDataHere = "it had PoST data, but no disk of this node has it so far; after a start, the disks report " +
	"within a minute. If this lasts, bring the data here, connect its post-service, " +
	`or run "smeshery identity initialize"`

// dataHistory is what the database knows about PoST data that is not available.
type dataHistory struct {
	// Problem says what is wrong with the data. It is empty until the disks have reported.
	Problem string
	// HadData is false for a new identity, and after an operator has requested a new initialization.
	HadData bool
	// WasProved is set if the identity has an initial PoST proof or an ATX.
	WasProved bool
}

// waitForMissingData is for an identity whose data is not available. It returns true if the identity never had data,
// or an operator requests new data. It returns false when the data is back, or the worker can continue without it.
func (w *worker) waitForMissingData(ctx context.Context) (mustInitialize bool, err error) {
	for {
		history, err := store.Query[dataHistory](ctx, w.deps.DB, statement("had_data"), w.id).One()
		if err != nil {
			return false, fmt.Errorf("read state of PoST data: %w", err)
		}
		if !history.HadData {
			return true, nil
		}
		if history.Problem != "" && history.WasProved {
			return false, nil // a registration needs no data, and the next PoST proof waits for it
		}
		w.status.setBlockedStep(ctx, read.StepWaitData, cmp.Or(history.Problem, noDataHere))
		if err := w.sleepUntilNextPoll(ctx); err != nil {
			return false, err
		}
		_, isBack, err := w.deps.PostProvider.Info(ctx, w.id)
		if err != nil || isBack {
			return false, err
		}
	}
}
