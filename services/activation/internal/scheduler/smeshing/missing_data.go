package smeshing

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/shell"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
)

const noDataHere = "it had PoST data, but none of this node's disks has reported it yet; " +
	"disks report within a minute of a start. If this persists, bring the data here, connect its post-service, " +
	`or run "smeshery identity initialize IDENTITY"`

const notRequested = "this node did not generate its key, or was restored since, so it may have PoST data elsewhere, " +
	"which new data would make permanently useless. Add the disk with that data, or connect its post-service. " +
	`If it has no data anywhere, run "smeshery identity initialize %s"`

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
	// HasBegun is set if this node has chosen a commitment, or one of its disks has a part of the data.
	HasBegun bool
	// GeneratedHere is set if the key was generated for this node, and has been active here ever since.
	GeneratedHere bool
	// HasUnits is set if an operator has given the identity a size.
	HasUnits bool
}

func (h *dataHistory) everHadData() bool {
	return h.UnavailableReason != "" || h.WasComplete || h.WasProved || h.AwaitsATX
}

// reasonToWait says why the identity gets no new data; empty if it does. Finished data leaves no trace in the network
// before the first ATX, and that ATX binds the identity to one commitment. So a key from elsewhere needs a request.
func (w *worker) reasonToWait(h *dataHistory) string {
	isRequested := h.HasUnits || w.dataOptionsFor(w.id).Units > 0
	switch {
	case h.Reinitialize:
		return ""
	case h.everHadData():
		return cmp.Or(h.UnavailableReason, noDataHere)
	case isRequested, h.HasBegun, h.GeneratedHere:
		return ""
	}
	name := w.deps.Name(w.id)
	if strings.HasPrefix(name, "-") || shell.Quote(name) != name { // it would be read as a flag or a pattern
		name = w.id.String()
	}
	return fmt.Sprintf(notRequested, name)
}

// waitForMissingData is for an identity whose data is not available. It returns true if the identity cannot have data
// elsewhere, or an operator requests new data. It returns false when the data is back, or the worker can continue
// without it.
func (w *worker) waitForMissingData(ctx context.Context) (mustInitialize bool, err error) {
	w.awaitingData.Add(1)
	defer w.awaitingData.Add(-1)
	for {
		history, err := store.Query[dataHistory](ctx, w.deps.DB, statement("data_history"), w.id,
			signing.Generated().Since).One()
		if err != nil {
			return false, fmt.Errorf("read state of PoST data: %w", err)
		}
		reason := w.reasonToWait(&history)
		if reason == "" {
			return true, nil
		}
		if history.UnavailableReason != "" && history.WasProved {
			return false, nil // a registration needs no data, and the next PoST proof waits for it
		}
		w.status.setBlockedStep(ctx, read.StepWaitData, reason)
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
