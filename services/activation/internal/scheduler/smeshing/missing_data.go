package smeshing

import (
	"cmp"
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
)

const noDataHere = "it had PoST data, but no disk of this node has it so far; after a start, the disks report " +
	"within a minute. If this lasts, bring the data here, connect its post-service, " +
	`or run "smeshery identity initialize"`

// dataHistory is what the database knows about PoST data that is not available.
type dataHistory struct {
	// UnavailableReason says what is wrong with the data. It is empty until the disks have reported.
	UnavailableReason string
	// Reinitialize is set if an operator has requested new data.
	Reinitialize bool
	WasComplete  bool
	// WasProved is set if the identity has an initial PoST proof or an ATX.
	WasProved bool
	// AwaitsATX is set if an import has named an ATX of the identity.
	AwaitsATX bool
}

func (h *dataHistory) everHadData() bool {
	return h.UnavailableReason != "" || h.WasComplete || h.WasProved || h.AwaitsATX
}

// waitForMissingData is for an identity whose data is not available. It returns true if the identity never had data,
// or an operator requests new data. It returns false when the data is back, or the worker can continue without it.
func (w *worker) waitForMissingData(ctx context.Context) (mustInitialize bool, err error) {
	w.awaitingData.Add(1)
	defer w.awaitingData.Add(-1)
	for {
		history, err := store.Query[dataHistory](ctx, w.deps.DB, statement("data_history"), w.id).One()
		if err != nil {
			return false, fmt.Errorf("read state of PoST data: %w", err)
		}
		if history.Reinitialize || !history.everHadData() {
			return true, nil
		}
		if history.UnavailableReason != "" && history.WasProved {
			return false, nil // a registration needs no data, and the next PoST proof waits for it
		}
		w.status.setBlockedStep(ctx, read.StepWaitData, cmp.Or(history.UnavailableReason, noDataHere))
		pause := contract.ScanInterval(pollInterval, int(w.awaitingData.Load()))
		if err := w.deps.Clock.Sleep(ctx, w.now().Add(pause)); err != nil {
			return false, err
		}
		_, isBack, err := w.deps.PostProvider.Info(ctx, w.id)
		if err != nil || isBack {
			return false, err
		}
	}
}
