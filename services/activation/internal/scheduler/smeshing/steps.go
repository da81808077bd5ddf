package smeshing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract/events"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// reporter shows users what an identity does: its step, and its events. Its failures stop no work.
type reporter struct {
	*identity
	// lastStep is the step that was stored last.
	lastStep read.Step
	// written is the identity's row of steps, if it is known.
	written  stepRow
	position *atomic.Pointer[position]
}

// stepRow is a row of steps; until is in nanoseconds.
type stepRow struct {
	position
	w       *identity
	until   int64
	message string
	remote  bool
}

// setStep stores the identity's step, for operators.
func (r *reporter) setStep(ctx context.Context, step read.Step, publish wire.EpochID, until time.Time) {
	r.writeStep(ctx, step, publish, until, "")
}

func (r *reporter) writeStep(
	ctx context.Context, step read.Step, publish wire.EpochID, until time.Time, message string,
) {
	row := stepRow{position: position{step, publish}, w: r.identity, message: message, remote: r.remote()}
	if !until.IsZero() {
		row.until = until.UnixNano()
	}
	if row == r.written {
		return
	}
	r.position.Store(&row.position)
	err := r.inTime(ctx, "step", func(ctx context.Context) error {
		_, err := r.stepping.Do(ctx, row)
		return err
	})
	r.written = row
	if err != nil {
		r.written = (stepRow{})
		if ctx.Err() == nil {
			r.log.Warn("storing step of identity failed", "err", err)
		}
	}
	if r.lastStep != step {
		r.lastStep = step
		r.log.Info("identity step changed", "step", string(step), "publish", publish, "until", until)
	}
}

func (s *Smesher) saveSteps(ctx context.Context, rows []stepRow) ([]struct{}, error) {
	_, err := s.deps.DB.Exec(ctx, statement("save_steps"),
		store.Column(rows, func(r *stepRow) []byte { return r.w.id[:] }),
		store.Column(rows, func(r *stepRow) string { return s.deps.Name(r.w.id) }),
		store.Column(rows, func(r *stepRow) string { return string(r.step) }),
		store.Column(rows, func(r *stepRow) int64 { return int64(r.publish) }),
		store.Column(rows, func(r *stepRow) int64 { return r.until }),
		store.Column(rows, func(r *stepRow) string { return r.message }),
		store.Column(rows, func(r *stepRow) bool { return r.remote }),
		store.Column(rows, func(r *stepRow) string { return r.w.lease }),
		store.Column(rows, func(r *stepRow) int64 { return int64(r.w.term) }))
	return make([]struct{}, len(rows)), err
}

// setMessage stores why the identity does not advance. The reason may quote a server, so it is made a short text.
func (r *reporter) setMessage(ctx context.Context, reason error) {
	r.written = stepRow{}
	message := strings.NewReplacer("\x00", "?", "\n", "; ").Replace(fmt.Sprintf("%.500s", reason))
	err := r.inTime(ctx, "message", func(ctx context.Context) error {
		return store.Exec(ctx, r.deps.DB, statement("save_message"), r.id, r.deps.Name(r.id), string(cmp.Or(r.lastStep,
			read.StepWaitWindow)), strings.ToValidUTF8(message, "?"), r.lease, r.term)
	})
	if err != nil && ctx.Err() == nil {
		r.log.Warn("storing message of identity failed", "err", err)
	}
}

// showFailure stores why the identity does not advance. It is halted if the peers lack its last ATX, too.
func (r *reporter) showFailure(ctx context.Context, err error) {
	switch {
	case !errors.Is(err, errAwaited):
		r.setMessage(ctx, err)
	case r.deps.Listed():
		r.writeStep(ctx, read.StepChainBroken, 0, time.Time{}, err.Error())
	default:
		r.setStep(ctx, read.StepWaitSync, 0, time.Time{})
	}
}

// waitForRound reports that the identity is registered.
func (r *reporter) waitForRound(ctx context.Context, c *challenge) {
	ends := r.times().RoundEnds(c.Publish)
	before := r.lastStep
	r.setStep(ctx, read.StepWaitPoet, c.Publish, ends)
	if before != read.StepWaitPoet {
		r.emit(ctx, fmt.Sprint(c.Publish), &events.PoetWaitProof{
			Node: r.id, Publish: c.Publish, Target: c.Publish + 1, Wait: max(0, ends.Sub(r.now())), Until: ends,
		})
	}
}

// MarkStopped stores that identities wait for an operator.
func (s *Smesher) MarkStopped(ctx context.Context, ids []wire.NodeID) error {
	return store.Exec(ctx, s.deps.DB,
		statement("mark_stopped"),
		ids,
		store.Column(ids, func(id *wire.NodeID) string { return s.deps.Name(*id) }),
		string(read.StepStopped))
}

// position is the step of a worker.
type position struct {
	step    read.Step
	publish wire.EpochID
}

// positions returns those of running workers.
func (s *Smesher) positions() (out []position) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range s.workers {
		if p := r.position.Load(); p != nil {
			out = append(out, *p)
		}
	}
	return out
}
