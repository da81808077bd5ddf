package storage

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// rehearsalTimeout ends a rehearsal whose worker does not return.
const rehearsalTimeout = 24 * time.Hour

// rehearsalLead is how long before its cycle gap a disk is rehearsed.
const rehearsalLead = 2 * time.Hour

// submitRehearsals submits a rehearsal for each disk of a worker, if they are due. A worker does not ask for rehearsals
// during a cycle gap.
func (ctl *Controller) submitRehearsals(ctx context.Context, worker *tasks.Requester) (submitted bool, _ error) {
	onePerDisk, err := store.Query[wire.NodeID](ctx, ctl.db, statement("due_rehearsals"), pgx.StrictNamedArgs{
		"worker":      worker.Name,
		"disks":       worker.Disks,
		"interval_ms": outlook.RehearsalInterval(ctl.cfg.Epoch).Milliseconds(),
		"lead_ms":     rehearsalLead.Milliseconds(),
	}).All()
	if err != nil {
		return false, err
	}
	for _, node := range onePerDisk {
		rehearsal := &tasks.Submission{
			Kind: contract.PostRehearse, Node: node, Timeout: rehearsalTimeout, RepeatCompleted: true,
		}
		if _, err := ctl.StoreSubmission(ctx, withKey(rehearsal)); err != nil {
			return false, err
		}
	}
	return len(onePerDisk) > 0, nil
}

// verifyRehearsal accepts every result that can be decoded, because a speed cannot be verified.
func (*Controller) verifyRehearsal(*tasks.Task, *contract.None, *contract.ProofCost) error {
	return nil
}

func (c *completion) storeRehearsal(ctx context.Context) error {
	var claimed contract.ProofCost
	if err := protobuf.Unmarshal(c.report.Result, &claimed); err != nil {
		return err
	}
	return c.recordCost(ctx, plausibleRates(&claimed))
}
