package tasks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxDelay bounds how long a worker can keep a task from the others by a retry.
const maxDelay = time.Minute

// errSuperseded: the result of an attempt is not needed any more.
var errSuperseded = bus.Errorf(bus.Conflict, "task has ended, is late, or has another worker")

// task is a row of the queue, with what is known of the identity's data.
type task struct {
	kind    contract.TaskKind
	node    wire.NodeID
	input   []byte
	state   contract.TaskState
	attempt uint32
	worker  string
	// left is the time until the deadline in milliseconds; nil without one.
	left *int64
	// These are of its copy, which is the used one unless the task is targeted.
	disk, place, dir string
	commitment       wire.ATXID
	units            uint32
	targeted         bool
}

// copy returns the arguments of a statement about the task's copy.
func (t *task) copy(more ...any) []any {
	return append([]any{t.node[:], t.disk, t.place, t.dir}, more...)
}

// lockTask reads a task. In a transaction, it locks the row.
func lockTask(ctx context.Context, db store.Querier, id uint64) (*task, error) {
	t, err := store.Query[task](ctx, db, statement("lock"), id).Into(func(t *task) []any {
		return []any{
			&t.kind, &t.node, &t.input, &t.state, &t.attempt, &t.worker, &t.left, &t.disk, &t.place, &t.dir,
			&t.commitment, &t.units, &t.targeted,
		}
	}).OrNil()
	if t == nil {
		return nil, cmp.Or[error](err, errSuperseded)
	}
	return t, nil
}

// assignedTo reports whether a worker has the task now.
func (t *task) assignedTo(worker string) bool {
	return t.state == contract.TaskStateRunning && t.worker == worker && (t.left == nil || *t.left > 0)
}

// ending is a FinishRequest with the public names of its sender.
type ending struct {
	*contract.FinishRequest
	worker, disk string
	// remote is set for the post-services of this process.
	remote bool
	// invalid is why the result is not stored.
	invalid error
	// units is the size for which the result was verified.
	units uint32
	// decisive is set if the inventory has changed so that it may change a decision.
	decisive bool
}

// current reports whether e ends the attempt that is running.
func (e *ending) current(t *task) bool { return t.assignedTo(e.worker) && t.attempt == e.Attempt }

// allowed reports whether the sender may end the task. A proof may have taken days, so it is accepted from the disk
// with the data as long as there is none, also after the deadline or from a lost worker.
func (e *ending) allowed(t *task) bool {
	if e.Outcome != contract.TaskDone || !t.kind.OnDisk() {
		return e.current(t)
	}
	hasData := e.remote || e.disk != "" && e.disk == t.disk
	if t.kind == contract.PostProve && !t.targeted {
		return hasData && t.state != contract.TaskStateCompleted
	}
	return e.current(t) && hasData
}

// Finish ends an attempt of a worker. Its result is verified, and stored in the transaction that completes the task.
// An invalid result reopens the task, and the error is BadRequest.
func (q *Queue) Finish(ctx context.Context, r contract.FinishRequest) error {
	e := &ending{FinishRequest: &r, worker: r.Worker.Name(), disk: contract.DiskName(r.Disk)}
	if r.Outcome != contract.TaskDone {
		return q.end(ctx, e)
	}
	t, err := lockTask(ctx, q.db, r.ID) // no lock is held during the verification
	if err != nil {
		return err
	}
	if !e.allowed(t) {
		return errSuperseded
	}
	e.units = t.units
	if e.invalid = q.verify(t, r.Result); e.invalid != nil && !isInvalid(e.invalid) {
		return fmt.Errorf("verify result: %w", e.invalid)
	}
	if err := q.end(ctx, e); err != nil || e.invalid == nil {
		return err
	}
	q.log.Error("invalid result of a worker refused", "kind", t.kind.String(), "smesher", t.node,
		"worker", e.worker, "disk", e.disk, "err", e.invalid)
	return bus.Errorf(bus.BadRequest, "result of %s: %v", t.kind, e.invalid)
}

// FinishRemote ends a task of AcquireRemote or OpenProofs. The caller has verified the proof.
func (q *Queue) FinishRemote(ctx context.Context, worker string, r contract.FinishRequest) error {
	return q.end(ctx, &ending{FinishRequest: &r, worker: worker, remote: true})
}

func (q *Queue) end(ctx context.Context, e *ending) error {
	var t *task
	var event string
	_, err := q.revise(ctx, func(tx *revision) (err error) {
		if err := store.Exec(ctx, tx, statement("lock_data_of"), e.ID); err != nil {
			return err
		}
		if t, err = lockTask(ctx, tx, e.ID); err != nil {
			return err
		}
		if !e.allowed(t) {
			return errSuperseded
		}
		event, err = e.apply(ctx, tx, t)
		if err == nil && event == "done" && (t.kind == contract.PostProve || t.kind == contract.PostRehearse) {
			err = q.recordCost(ctx, tx, t, e)
		}
		if err == nil && e.decisive {
			err = tx.decide(ctx, t.node)
		}
		return err
	})
	if errors.Is(err, bus.Conflict) || errors.Is(err, bus.BadRequest) {
		return err
	}
	if err != nil {
		return fmt.Errorf("finish task: %w", err)
	}
	q.metrics.ended.WithLabelValues(t.kind.String(), event).Inc()
	if e.Outcome == contract.TaskRetry || e.invalid != nil {
		q.notifyWorkers(t.kind)
	}
	if t.kind == contract.K2Pow && event == "done" {
		q.notifySolved(t, e.Result)
	} else {
		q.notifyWaiters()
	}
	return nil
}

// apply changes the rows, and returns the event for metrics.
func (e *ending) apply(ctx context.Context, tx *revision, t *task) (event string, err error) {
	switch {
	case e.invalid != nil:
		return eventInvalid, e.reopen(ctx, tx, t)
	case e.Outcome == contract.TaskDone:
		return "done", e.complete(ctx, tx, t)
	case e.Outcome == contract.TaskFailed:
		if _, err = tx.Exec(ctx, statement("failed"), e.ID, message(e.Text)); err == nil {
			err = e.blame(ctx, tx, t, e.Text)
		}
		return "failed", err
	case e.Outcome != contract.TaskRetry:
		return "", bus.Errorf(bus.BadRequest, "unknown outcome %d", e.Outcome)
	}
	if e.Release && t.kind == contract.PostInit {
		if err := store.Exec(ctx, tx, statement("copy_released"), t.copy()...); err != nil {
			return "", err
		}
	}
	_, err = tx.Exec(ctx, statement("retry"), e.ID, message(e.Text), int64(min(e.Delay,
		uint64(maxDelay.Milliseconds()))))
	return "retry", err
}

// reopen offers the task to others first. Workers that share a disk would return the same result.
func (e *ending) reopen(ctx context.Context, tx pgx.Tx, t *task) error {
	if !e.current(t) {
		return nil
	}
	if t.kind == contract.PostInit {
		if err := store.Exec(ctx, tx, statement("copy_released"), t.copy()...); err != nil {
			return err
		}
	}
	suspect := e.worker
	if t.kind.OnDisk() {
		suspect = e.disk
	}
	text := fmt.Sprintf("worker %s returned an invalid result: %v", e.worker, e.invalid)
	_, err := tx.Exec(ctx, statement("reopen"), e.ID, message(text), suspect)
	if err != nil || t.kind != contract.PostProve {
		return err
	}
	return e.blame(ctx, tx, t, text)
}

// blame stores that a check or a proof has failed on its copy.
func (e *ending) blame(ctx context.Context, tx pgx.Tx, t *task, why string) (err error) {
	switch {
	case e.remote || e.disk != t.disk:
	case t.kind == contract.PostCheck:
		err = e.sampled(ctx, tx, t)
	case t.kind == contract.PostProve:
		e.decisive = true
		_, err = tx.Exec(ctx, statement("copy_failed"), t.copy(message("its proof has failed: "+why))...)
		if err == nil {
			err = sampleDamage(ctx, tx, t)
		}
	}
	return err
}

// complete stores a result and its consequences.
func (e *ending) complete(ctx context.Context, tx *revision, t *task) (err error) {
	if err := store.Exec(ctx, tx, statement("done"), e.ID, e.Result); err != nil {
		return err
	}
	e.decisive = t.targeted || t.kind == contract.PostInit
	switch t.kind {
	case contract.PostDelete:
		_, err = tx.Exec(ctx, statement("deleted"), t.copy()...)
	case contract.PostCheck:
		err = e.sampled(ctx, tx, t)
	case contract.PostRepair:
		_, err = tx.Exec(ctx, statement("copy_repaired"), t.copy()...)
	case contract.PostProve:
		err = e.proved(ctx, tx, t)
	case contract.PostInit:
		made := make([]contract.Copy, 1)
		if err = protobuf.Unmarshal(e.Result, &made[0].Data); err == nil {
			err = tx.putCopies(ctx, read.Location{Disk: t.disk, Place: t.place}, made, nil)
		}
		t.dir = message(made[0].Data.Dir)
		if err == nil {
			_, err = tx.Exec(ctx, statement("copy_initialized"), t.copy(made[0].Data.Units)...)
		}
	}
	return err
}

// proved stores which copy has made a proof. One with a text has met damage.
func (e *ending) proved(ctx context.Context, tx pgx.Tx, t *task) (err error) {
	if !t.targeted {
		_, err = tx.Exec(ctx, statement("cancel"), [][]byte{t.node[:]}, kindNames(contract.K2Pow))
	}
	if err != nil || e.remote || t.units != e.units { // its worker may have announced more during the verification
		return err
	}
	if _, err = tx.Exec(ctx, statement("copy_proved"), t.copy(t.units)...); err != nil || e.Text == "" {
		return err
	}
	return sampleDamage(ctx, tx, t)
}
