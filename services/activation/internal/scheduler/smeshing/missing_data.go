package smeshing

import (
	"cmp"
	"context"
	"fmt"
	"time"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
)

const noDataHere = "it had PoST data, but no disk of this node has it so far; after a start, the disks report " +
	"within a minute. If this lasts, bring the data here, connect its post-service, " +
	`or run "smeshery identity initialize"`

// neverHadData reports whether data may be initialized for the identity: it never had any, or an
// operator requested it. Otherwise it returns false once the data is available again. An identity
// that has proved its data before continues without it: registrations do not need it, and proofs
// wait.
func (w *worker) neverHadData(ctx context.Context) (never bool, err error) {
	for {
		var trouble string
		var had, proved bool
		if err := w.deps.DB.QueryRow(ctx, statement("had_data"), w.id).Scan(&trouble, &had, &proved); err != nil {
			return false, fmt.Errorf("read state of PoST data: %w", err)
		}
		if !had || trouble != "" && proved {
			return !had, nil
		}
		w.status.writeStep(ctx, read.StepWaitData, 0, time.Time{}, cmp.Or(trouble, noDataHere))
		if err := w.deps.Clock.Sleep(ctx, w.now().Add(pollInterval)); err != nil {
			return false, err
		}
		if _, back, err := w.deps.PostProvider.Info(ctx, w.id); back || err != nil {
			return false, err
		}
	}
}
