package inventory

import (
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
)

// failureBackoff is the time after which work that has failed is tried again.
const failureBackoff = time.Hour

// Tasks is what the queue must do so that its tasks match a plan.
type Tasks struct {
	// Cancel has the ids of the open tasks that the plan does not need.
	Cancel []int64
	// Submit asks for a new task with the plan's Work.
	Submit bool
	// Trials are the trial proofs to submit.
	Trials []farm.Work
	// Update is the id of an open task that gets the plan's Work; 0 is none.
	Update int64
	// Restart is set if the worker of the updated task must stop.
	Restart bool
}

// Tasks compares the plan's work with the identity's tasks. gracePeriod is the time in which a worker notices that its
// task was cancelled.
func (p *Plan) Tasks(gracePeriod time.Duration) Tasks {
	changes := Tasks{Submit: p.hasWork() && !p.submitsNoNewTask && p.shouldSubmit(&p.Work, gracePeriod)}
	for _, at := range p.Trials {
		trial := farm.Work{Kind: contract.PostProve, Target: at}
		if p.shouldSubmit(&trial, gracePeriod) {
			changes.Trials = append(changes.Trials, trial)
		}
	}
	for _, task := range p.Observed.Tasks {
		switch {
		case task.Ended != nil, p.isLeftToFinish(&task): // such a task is neither cancelled nor updated
			continue
		case task.Kind == contract.PostProve && slices.Contains(p.Trials, task.Target):
			continue
		case !p.canReuseTask(&task):
			changes.Cancel = append(changes.Cancel, task.ID)
		case task.Work != p.Work:
			changes.Update = task.ID
			changes.Restart = p.needsRestart(&task)
		}
	}
	return changes
}

// shouldSubmit reports whether the work needs a new task now. A task of the same kind prevents that while it is open,
// and for a while after it has ended.
func (p *Plan) shouldSubmit(work *farm.Work, gracePeriod time.Duration) bool {
	for _, task := range p.Observed.Tasks {
		isTrialElsewhere := task.Kind == contract.PostProve && workerOf(task.Target) != workerOf(work.Target)
		if task.Kind != work.Kind || isTrialElsewhere {
			continue
		}
		pause := gracePeriod
		if task.Failed && wouldRepeat(work, &task) {
			pause = failureBackoff
		}
		isOpen := task.Ended == nil
		if isOpen || p.farm.Now.Sub(*task.Ended) < pause {
			return false
		}
	}
	return true
}

// wouldRepeat reports whether the work is the same as an earlier task of its kind.
func wouldRepeat(work *farm.Work, task *farm.CopyTask) bool {
	sameSize := task.Units == work.Units && task.Deletable == work.Deletable
	sameTarget := work.Target.Disk == "" || task.Target.Covers(work.Target)
	return sameSize && sameTarget && task.Source == work.Source
}

// isLeftToFinish reports whether an open task is left alone, whatever the plan is. That holds for the sample of a
// complete copy, for the proof of a verification, and for an initialization whose result a scan has found before the
// worker could report it.
func (p *Plan) isLeftToFinish(task *farm.CopyTask) bool {
	if p.Verifying != nil && task.ID == p.Observed.Verification.StageTask {
		return true
	}
	return slices.ContainsFunc(p.Copies, func(c *Copy) bool {
		isCompleteTarget := task.Target.Covers(c.Location) && c.Reachable && c.Complete
		if !isCompleteTarget {
			return false
		}
		if task.Kind == contract.PostInit {
			hasResult := c.Units == task.Units && c.Growing == 0 && c.isHealthy()
			return task.Running && hasResult
		}
		return task.Kind == contract.PostCheck
	})
}

// canReuseTask reports whether an open task can become the plan's work. Only an initialization can change its copies.
func (p *Plan) canReuseTask(task *farm.CopyTask) bool {
	if task.Kind != p.Work.Kind || task.Units != p.Work.Units {
		return false
	}
	return task.Kind == contract.PostInit || task.Work == p.Work
}

// needsRestart reports whether the worker of a reused task would do the wrong thing if it continued.
func (p *Plan) needsRestart(task *farm.CopyTask) bool {
	otherTarget := !task.Target.Covers(p.Work.Target)
	otherConfirmation := task.Deletable != p.Work.Deletable
	otherSupply := (p.ByCopying || p.AwaitsSource) && task.Source != p.Work.Source
	return otherTarget || otherConfirmation || otherSupply
}
