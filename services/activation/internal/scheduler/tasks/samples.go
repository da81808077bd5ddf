package tasks

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// sampleLabels is the size of a regular sample. It finds damage to a thousandth of the labels with a chance of 98 %,
// and has labels of each file.
const sampleLabels = 4096

var sampleInput = protobuf.MustMarshal(&contract.PostCheckInput{Labels: sampleLabels})

// submitSample submits a check for one identity of some disks, and reports whether one was due. Checks are submitted
// only for a worker that is idle, so they never pile up.
func (q *Queue) submitSample(ctx context.Context, disks []string) (due bool, err error) {
	if q.cfg.CheckInterval <= 0 {
		return false, nil
	}
	s := &submission{kind: contract.PostCheck, input: sampleInput, again: true}
	err = q.db.QueryRow(ctx, statement("next_sample"), disks, q.cfg.CheckInterval.Milliseconds()).
		Scan(store.Fixed(s.node[:]))
	if store.NotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("choose the next sample: %w", err)
	}
	_, err = s.store(ctx, q.db)
	return err == nil, err
}

// sampleDamage submits a sample if a proof has a text: then it has met damage. Its worker knows where, and adds these
// labels to the sample.
func (e *ending) sampleDamage(ctx context.Context, tx pgx.Tx, t *task) error {
	if e.Text == "" || e.remote {
		return nil
	}
	_, err := (&submission{kind: contract.PostCheck, node: t.node, input: sampleInput, again: true}).store(ctx, tx)
	return err
}

// submitRepair submits the repair of the labels that a failed check has found to be wrong. Only the disk with the data
// can request that, and the repair runs only there.
func (e *ending) submitRepair(ctx context.Context, tx pgx.Tx, t *task) error {
	var in contract.PostRepairInput
	if t.kind != contract.PostCheck || e.disk != t.disk {
		return nil
	}
	if err := protobuf.Unmarshal(e.Result, &in); err != nil {
		return bus.Errorf(bus.BadRequest, "result of %s: %v", t.kind, err)
	}
	if len(in.Wrong) == 0 {
		return nil
	}
	repair := &submission{kind: contract.PostRepair, node: t.node, input: protobuf.MustMarshal(&in), again: true}
	if _, err := repair.store(ctx, tx); !errors.Is(err, bus.Conflict) {
		return err
	}
	return nil // the next sample finds what the running repair leaves
}
