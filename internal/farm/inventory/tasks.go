package inventory

import (
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
)

// failedPause is the time after which work that has failed is tried again.
const failedPause = time.Hour

// Tasks is what the queue must do so that its tasks are those of a plan.
type Tasks struct {
	Cancel []int64
	// Submit asks for a new task with the plan's Work. Update is an open one that gets it; 0 is none.
	Submit bool
	Update int64
	// Restart is set if the worker of the updated task must stop.
	Restart bool
}

// Tasks compares the plan with the identity's tasks. stopping is the time in which a worker notices a cancellation.
func (p *Plan) Tasks(stopping time.Duration) Tasks {
	w := p.Work
	out := Tasks{Submit: w.Kind != 0 && !p.requested}
	for _, t := range p.Observed.Tasks {
		switch {
		case t.Ended != nil:
			pause := stopping
			if t.Failed && t.Units == w.Units && t.Deletable == w.Deletable && t.Source == w.Source &&
				(w.Target.Disk == "" || t.Target.Covers(w.Target)) {
				pause = failedPause
			}
			out.Submit = out.Submit && (t.Kind != w.Kind || p.farm.Now.Sub(*t.Ended) >= pause)
			continue
		case p.continues(&t):
		case t.Kind != w.Kind, t.Units != w.Units, t.Kind != contract.PostInit && t.Target != w.Target:
			out.Cancel = append(out.Cancel, t.ID)
		case t.Work != w:
			out.Update, out.Restart = t.ID, !t.Target.Covers(w.Target) || t.Deletable != w.Deletable ||
				p.ByCopying && t.Source != w.Source
		}
		out.Submit = out.Submit && t.Kind != w.Kind
	}
	return out
}

// continues reports whether a task is left alone whatever the plan is: the sample of a reachable copy, and an
// initialization whose result a scan has found first.
func (p *Plan) continues(t *read.CopyTask) bool {
	return slices.ContainsFunc(p.Copies, func(c *Copy) bool {
		return t.Target.Covers(c.Location) && c.Reachable && c.Complete && (t.Kind == contract.PostCheck ||
			t.Kind == contract.PostInit && t.Running && c.Units == t.Units && c.Growing == 0 && c.sound())
	})
}
