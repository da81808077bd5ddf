package postworker

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/tracing"
	"github.com/smeshery/smeshery/internal/post/postdata"
)

// errSuperseded stops a task whose result is not needed any more.
var errSuperseded = errors.New("task was cancelled, is late, or has another worker")

// errYielded returns a task to the queue, so that the tasks of other servers get their turn.
var errYielded = errors.New("task has yielded to others")

// heartbeat renews tasks, and stops those that are not needed any more.
func (s *Service) heartbeat(ctx context.Context) {
	for actor.Sleep(ctx, s.cfg.Heartbeat) == nil { // with a ticker, all workers would send at the same moments
		heartbeats := s.running.heartbeats()
		if len(heartbeats) == 0 {
			_ = s.running.added.Sleep(ctx, actor.Never) // the loop checks ctx
			continue
		}
		sending, cancel := context.WithTimeout(ctx, 2*contract.WorkerReportInterval)
		r, err := s.deps.Queue.Heartbeat(sending, s.worker, contract.HeartbeatRequest{Heartbeats: heartbeats})
		cancel()
		if err != nil {
			s.deps.Log.Debug("heartbeat failed; retrying", "err", err)
			continue
		}
		s.running.stopMatching(func(j *job) bool { // a later attempt may have begun meanwhile
			sent := func(b contract.Heartbeat) bool { return b.ID == j.task.ID && b.Attempt == j.attempt.Load() }
			return slices.Contains(r.Stop, j.task.ID) && slices.ContainsFunc(heartbeats, sent)
		}, errSuperseded)
	}
}

// retryError is an error after which the task is retried: after a delay, and with anyDisk also on
// other disks.
type retryError struct {
	error
	after   time.Duration
	anyDisk bool
}

func (b *retryError) Unwrap() error { return b.error }

// runJob works on a task, and reports its end to the queue, unless the queue no longer needs it.
func (s *Service) runJob(ctx context.Context, j *job) {
	workCtx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	if timeout := time.Duration(j.task.Timeout) * time.Millisecond; timeout > 0 {
		var stopTimer context.CancelFunc
		workCtx, stopTimer = context.WithTimeoutCause(workCtx, timeout, errSuperseded)
		defer stopTimer()
	}
	j.cancel = cancel
	if mustRun := s.running.add(j); !mustRun {
		return
	}
	defer s.running.remove(j)

	end := s.runAndLog(workCtx, j)
	if end == nil {
		return
	}
	changesData := j.task.Kind == contract.PostInit || j.task.Kind == contract.PostDelete
	if j.disk != nil && changesData {
		j.disk.announcing.Lock() // no older scan of the disk may be announced after the result
		defer j.disk.announcing.Unlock()
		if end.Outcome == contract.TaskDone {
			j.disk.markOutdated(j.task.Node)
		}
	}
	s.finish(tracing.WithTraceparent(ctx, j.task.Traceparent), workCtx, j, end)
}

// runAndLog runs a task, and counts and logs its outcome. It returns the request that finishes the task, or nil.
func (s *Service) runAndLog(ctx context.Context, j *job) *contract.FinishRequest {
	kind := j.task.Kind.String()
	s.metrics.running.WithLabelValues(kind).Inc()
	began := time.Now()
	span := tracing.Continue(j.task.Traceparent, kind)
	result, err := s.runTask(span.Attach(ctx), j)
	span.EndWith(err)
	took := time.Since(began)
	j.ended.Store(true)
	// A task that is retried every minute, as on a full disk, must not keep waking the drive.
	if _, isRetry := errors.AsType[*retryError](err); j.disk != nil && (!isRetry || errclass.Of(err) == errclass.IO) {
		j.disk.usage.hasWorked.Store(true)
	}
	s.metrics.running.WithLabelValues(kind).Dec()
	s.metrics.seconds.WithLabelValues(kind).Observe(took.Seconds())

	end := finishRequest(j.task, result, err, context.Cause(ctx))
	s.metrics.tasks.WithLabelValues(kind, outcome(end)).Inc()
	log := s.deps.Log.With("kind", kind, "smesher", j.task.Node, "task", j.task.ID)
	switch {
	case end == nil:
		log.Info("task cancelled", "took", took)
	case end.Outcome == contract.TaskDone:
		log.Debug("task done", "took", took)
	case errors.Is(err, errYielded):
		log.Debug("task yielded", "took", took)
	case end.Outcome == contract.TaskFailed:
		log.Error("task failed", "err", err)
	case errors.Is(context.Cause(ctx), errStopping):
		log.Info("task interrupted; it resumes after the restart", "took", took)
	default:
		log.Warn("task will be retried", "err", err, "delay", time.Duration(end.Delay)*time.Millisecond)
		end.Text = j.withTarget(end.Text)
	}
	return end
}

// withTarget names the disk of new labels before an error. The machines of a farm have the same paths, and the queue
// forgets a target on which nothing was written.
func (j *job) withTarget(text string) string {
	switch {
	case j.disk == nil:
	case j.task.SourceDisk != "":
		text = "copying to " + j.disk.nameInCommands() + ": " + text
	case j.task.Kind == contract.PostInit:
		text = "writing to " + j.disk.nameInCommands() + ": " + text
	}
	return truncate(text, maxErrorText)
}

// maxErrorText is in bytes.
const maxErrorText = 1000

func outcome(end *contract.FinishRequest) string {
	if end == nil {
		return "dropped"
	}
	return map[contract.TaskOutcome]string{
		contract.TaskDone: "done", contract.TaskFailed: "failed", contract.TaskRetry: "retry",
	}[end.Outcome]
}

// finishRequest returns the request that finishes a task, or nil if the queue does not expect one. cause is why the
// task's context has ended, if it has.
func finishRequest(t *contract.Task, result protobuf.Message, err, cause error) *contract.FinishRequest {
	end := &contract.FinishRequest{ID: t.ID, Attempt: t.Attempt, Outcome: contract.TaskFailed}
	retry, isRetry := errors.AsType[*retryError](err)
	switch {
	case err == nil:
		end.Outcome = contract.TaskDone
		end.Result = protobuf.MustMarshal(result)
		return end
	case errors.Is(cause, errSuperseded):
		return nil
	case errors.Is(err, errYielded):
		end.Outcome = contract.TaskRetry
		return end // the status would show a text as a failure
	case errors.Is(cause, errStopping):
		end.Outcome = contract.TaskRetry
		err = errStopping
	case errors.Is(cause, errResized), errors.Is(cause, errDiskChanged), errors.Is(cause, errGPUsChanged):
		end.Outcome = contract.TaskRetry
		err = cause
	case isRetry:
		end.Outcome = contract.TaskRetry
		end.Delay = uint64(retry.after.Milliseconds())
		end.Release = retry.anyDisk
	}
	if damage, ok := errors.AsType[*wrongLabelsError](err); ok {
		end.Result = protobuf.MustMarshal(&contract.PostRepairInput{Wrong: damage.wrong})
	}
	end.Text = truncate(err.Error(), maxErrorText)
	end.ErrorClass = string(errclass.Of(err))
	return end
}

// runTask does the work for a task's kind. A panic, and a disk that hangs or is gone, become a retryError.
func (s *Service) runTask(ctx context.Context, j *job) (result protobuf.Message, err error) {
	defer func() {
		if p := recover(); p != nil {
			s.deps.Log.Error("task panicked", "panic", p, "stack", string(debug.Stack()))
			err = &retryError{error: fmt.Errorf("panic: %v", p), after: s.cfg.Retry}
		}
		if errors.Is(err, diskwatch.ErrHung) {
			err = &retryError{error: err, after: s.cfg.Retry}
		}
	}()
	if j.task.Kind.OnDisk() && j.disk == nil {
		return nil, &retryError{error: errDiskChanged, after: s.cfg.Retry}
	}
	switch j.task.Kind {
	case contract.PostInit:
		return s.initialize(ctx, j)
	case contract.PostProve:
		return s.prove(ctx, j)
	case contract.K2Pow:
		return s.solve(ctx, j)
	case contract.PostDelete:
		return s.remove(ctx, j)
	case contract.PostCheck:
		return s.check(ctx, j)
	case contract.PostRepair:
		return s.repair(ctx, j)
	case contract.PostRehearse:
		return s.rehearse(ctx, j), nil
	case contract.PostHide:
		return s.hide(ctx, j)
	case contract.PostChecksum:
		return s.checksum(ctx, j)
	}
	return nil, fmt.Errorf("unknown kind %q", j.task.Kind)
}

// inDir does the part of a task that uses an identity's directory. If its disk hangs, the task ends without it, and so
// frees its slot.
func (s *Service) inDir(
	ctx context.Context, j *job, dir postdata.Dir,
	work func(context.Context, *job, postdata.Dir) (protobuf.Message, error),
) (protobuf.Message, error) {
	if j.task.Kind != contract.PostProve {
		j.device = j.disk.deviceOf(ctx, dir)
		j.chore = s.deps.Scheduler.NewChore(j.device, choreKindOf(j.task))
		defer j.chore.Release()
	}
	return diskwatch.Run(ctx, dir.String(), s.cfg.DiskTimeout, func(ctx context.Context) (protobuf.Message, error) {
		return work(ctx, j, dir)
	})
}

// finish sends the end of a task until the queue replies, or the worker stops. Without a reply, the queue later
// considers the worker lost, and assigns the task again.
func (s *Service) finish(ctx, workCtx context.Context, j *job, end *contract.FinishRequest) {
	interruptedByStop := end.Outcome == contract.TaskRetry && end.Text == errStopping.Error()
	if interruptedByStop { // the stop must not wait long for the queue
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, 2*time.Second)
		defer cancel()
	}
	end.Disk = j.secret
	hasProved := j.task.Kind == contract.PostProve && end.Outcome == contract.TaskDone
	if hasProved && len(j.disk.suspects.of(j.task.Node)) > 0 {
		end.Text = "the data is damaged" // this makes the queue schedule a check of the data
	}
	for failures := 1; ; failures++ {
		end.Attempt = j.attempt.Load()
		err := s.sendEnd(ctx, workCtx, end)
		switch {
		case err == nil:
			return
		case errors.Is(err, bus.BadRequest):
			s.deps.Log.Error("task result refused", "task", j.task.ID, "err", err)
			return
		case errors.Is(err, bus.Conflict):
			s.deps.Log.Info("task result not needed any more", "task", j.task.ID, "err", err)
			return
		case ctx.Err() != nil, s.stopping():
			s.deps.Log.Warn("finishing task failed; it will be redelivered", "task", j.task.ID, "err", err)
			return
		}
		s.deps.Log.Warn("finishing task failed; retrying", "task", j.task.ID, "err", err)
		_ = requestBackoff.Sleep(ctx, failures)
	}
}

// maxOpenFinishes is how many ends of tasks a worker sends at a time. If thousands waited in a node that is slower than
// the worker, each would time out just as its turn came, and heartbeats would wait behind them.
const maxOpenFinishes = 4

// sendEnd sends the end of a task once. It waits for its turn only until workCtx ends, so that it delays no stop.
func (s *Service) sendEnd(ctx, workCtx context.Context, end *contract.FinishRequest) error {
	if s.finishSlots.Acquire(workCtx, 1) == nil {
		defer s.finishSlots.Release(1)
	}
	return s.deps.Queue.Finish(ctx, s.worker, *end)
}

func (s *Service) stopping() bool {
	s.running.mu.Lock()
	defer s.running.mu.Unlock()
	return s.running.stopped != nil
}
