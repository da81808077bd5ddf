package storage

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// ErrComplete means that no PoST data is missing.
var ErrComplete = errors.New(
	"no PoST data to reinitialize: it is complete, or the identity's post-service has it (--post-init-keys)")

// ErrCommitment means that completing PoST data would be useless.
var ErrCommitment = errors.New("the PoST data on its disk does not match the identity's first ATX; remove it first")

// Reinitialize requests that an identity's missing PoST data is initialized again. Labels that still exist are kept.
func (ctl *Controller) Reinitialize(ctx context.Context, id wire.NodeID) error {
	_, err := ctl.reconcile(ctx, func(r *reconciliation) error { return r.reinitialize(ctx, id) })
	if err != nil && !errors.Is(err, ErrComplete) {
		return fmt.Errorf("reinitialize PoST data: %w", err)
	}
	return err
}

func (r *reconciliation) reinitialize(ctx context.Context, id wire.NodeID) error {
	if err := r.lock(ctx, id); err != nil {
		return err
	}
	plans, err := r.decide(ctx, []wire.NodeID{id})
	if err != nil {
		return err
	}
	if plan := plans[0]; plan.AwaitsRival {
		return bus.Errorf(bus.Conflict, "no labels are missing; %s", plan.UnavailableReason)
	}
	if err := correctCommitment(ctx, r, id); err != nil {
		return err
	}
	if err := r.requestReinitialization(ctx, id); err != nil {
		return err
	}
	return r.replan(ctx, id)
}

// correctCommitment gives the data the commitment of the identity's ATXs, so that useless labels are not computed a
// second time. It refuses while a disk still has labels with the wrong commitment.
func correctCommitment(ctx context.Context, tx pgx.Tx, id wire.NodeID) error {
	type mismatch struct {
		Expected    []byte
		LabelsExist bool
	}
	wrong, found, err := store.Query[mismatch](ctx, tx, statement("commitment_mismatch"), id).Find()
	if err != nil || !found {
		return err
	}
	if wrong.LabelsExist {
		return fmt.Errorf("%w: expected commitment %x", ErrCommitment, wrong.Expected)
	}
	return store.Exec(ctx, tx, statement("set_commitment"), id, wrong.Expected)
}

// requestReinitialization allows computing the missing labels, on another disk if need be. If it is known what the data
// was, it also submits the task, because the identity may be busy waiting for a proof of that very data.
func (r *reconciliation) requestReinitialization(ctx context.Context, id wire.NodeID) error {
	lost, isMissing, err := store.Query[contract.PostInitInput](ctx, r, statement("request_reinitialization"), id).
		Into(func(input *contract.PostInitInput) []any { return []any{&input.Commitment, &input.Units} }).Find()
	if err != nil {
		return err
	}
	if !isMissing {
		return ErrComplete
	}
	if err := store.Exec(ctx, r, statement("leave_unreachable_disk"), id); err != nil {
		return err
	}
	if wire.IsZero(lost.Commitment) || lost.Units == 0 {
		return nil // the identity chooses both, and submits the task itself
	}

	if err := store.Exec(ctx, r, statement("reopen_initialization"), id, lost.Commitment, lost.Units); err != nil {
		return err
	}
	task := &tasks.Submission{
		Kind: contract.PostInit, Node: id, Input: protobuf.MustMarshal(&lost), RepeatCompleted: true,
	}
	_, err = r.submit(ctx, task)
	if errors.Is(err, bus.Conflict) {
		return nil // an initialization is running already
	}
	return err
}
