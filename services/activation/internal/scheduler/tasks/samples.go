package tasks

import (
	"cmp"
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// sampleLabels is the size of a regular sample. It finds damage to a thousandth of the labels with a chance of 98 %,
// and has labels of each file.
const sampleLabels = 4096

var sampleInput = protobuf.MustMarshal(&contract.PostCheckInput{Labels: sampleLabels})

// submitSample submits a check for one copy on some disks, and reports whether one was due. Checks are submitted only
// for a worker that is idle, so they never pile up.
func (q *Queue) submitSample(ctx context.Context, places string, disks []string) (due bool, err error) {
	s := &submission{kind: contract.PostCheck, input: sampleInput, again: true}
	var at read.Location
	var used bool
	err = q.db.QueryRow(ctx, statement("next_sample"), disks, max(q.cfg.CheckInterval, 0).Milliseconds(), places).
		Scan(&s.node, &used, &at.Disk, &at.Place, &at.Dir)
	switch {
	case store.NotFound(err):
		return false, nil
	case err != nil:
		return false, fmt.Errorf("choose the next sample: %w", err)
	case used:
		_, err = s.store(ctx, q.db)
	default:
		s.work, s.timeout = &read.Work{Target: at}, q.cfg.Epoch // a cancelled one is deleted after that
		_, err = q.enqueue(ctx, s)
	}
	return err == nil, err
}

// sampleDamage submits a sample after a proof that has met damage. Its worker knows where, and adds these labels.
func sampleDamage(ctx context.Context, tx pgx.Tx, t *task) error {
	doubted, err := tx.Exec(ctx, statement("copy_doubted"), t.copy()...)
	if err != nil || doubted.RowsAffected() == 0 || t.targeted {
		return err
	}
	_, err = (&submission{kind: contract.PostCheck, node: t.node, input: sampleInput, again: true}).store(ctx, tx)
	return err
}

// sampled stores the result of a check for its copy. Only the disk with that copy can have it repaired.
func (e *ending) sampled(ctx context.Context, tx pgx.Tx, t *task) error {
	var found contract.PostRepairInput
	var failure string
	if e.Outcome == contract.TaskFailed {
		if err := protobuf.Unmarshal(e.Result, &found); err != nil {
			return bus.Errorf(bus.BadRequest, "result of %s: %v", t.kind, err)
		}
		failure = cmp.Or(message(e.Text), "its sample has failed")
	}
	wrong := store.Column(found.Wrong, func(index *uint64) uint64 { return min(*index, maxProgress) })
	err := tx.QueryRow(ctx, statement("copy_sampled"), t.copy(failure, wrong)...).Scan(&e.decisive)
	if err == nil && t.targeted {
		_, err = tx.Exec(ctx, statement("forget_sample"), e.ID)
	}
	return err
}
