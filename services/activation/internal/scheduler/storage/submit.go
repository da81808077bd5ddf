package storage

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// Submit adds a task, or returns the existing task. timeout is how long its result is needed, 0 for ever. A failed or
// cancelled task is repeated. With repeatCompleted, a completed task is repeated too.
func (ctl *Controller) Submit(
	ctx context.Context, kind contract.TaskKind, node wire.NodeID, input []byte, timeout time.Duration,
	repeatCompleted bool,
) (tasks.Status, error) {
	return ctl.enqueue(ctx, &tasks.Submission{
		Kind: kind, Node: node, Input: input, Timeout: timeout, RepeatCompleted: repeatCompleted,
	})
}

// enqueue stores a submission, and notifies the workers.
func (ctl *Controller) enqueue(ctx context.Context, s *tasks.Submission) (tasks.Status, error) {
	status, err := ctl.StoreSubmission(ctx, withKey(s))
	if err == nil && status.State == contract.TaskStateWaiting {
		ctl.announceWork(s.Kind)
	}
	return status, err
}

// submit stores a submission. The workers are notified after the commit.
func (r *reconciliation) submit(ctx context.Context, s *tasks.Submission) (tasks.Status, error) {
	r.submitted = append(r.submitted, s.Kind)
	return withKey(s).Store(ctx, r)
}

// withKey gives a submission the key that its kind derives from it.
func withKey(s *tasks.Submission) *tasks.Submission {
	if keyOf := specOf(s.Kind).key; keyOf != nil {
		s.Key = keyOf(s)
	}
	return s
}

// announceWork notifies the workers of new tasks. An initialization must get its disk first.
func (ctl *Controller) announceWork(kind contract.TaskKind) {
	if kind == contract.PostInit {
		ctl.Placer.TasksChanged()
	} else {
		ctl.NotifyWorkers(kind)
	}
}
