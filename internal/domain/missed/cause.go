package missed

import (
	"cmp"
	"time"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/atx"
)

// causeOf returns why an identity has missed an ATX: an interruption in the last cycle gap before the deadline, the
// absence of the node, or else the step in which the identity was stuck.
func causeOf(
	h *activation.UnexplainedATX, interruptions []activation.Interruption, calendar atx.Calendar, started time.Time,
) activation.Cause {
	last, deadline := h.Own, calendar.PublishEnds(h.Publish)
	if whyStuck(last) == "" { // it never registered, perhaps because it was still stuck in its previous ATX
		deadline = calendar.RoundStart(h.Publish)
		if last.Step == "" {
			last = h.Earlier
		}
	}
	gap := calendar.Poet.CycleGap
	for _, cause := range []activation.Cause{activation.Halted, activation.Stopped, activation.DataMissing} {
		if activation.WasInterrupted(interruptions, cause, deadline.Add(-gap), deadline) {
			return cause
		}
	}
	// An identity that has begun a step between the deadline and this start was running in an earlier process.
	wasAbsent := started.After(deadline) && !h.Newest.After(deadline)
	cameTooLate := started.After(deadline.Add(-gap/2)) && last.Began.After(started)
	if wasAbsent || cameTooLate {
		return activation.NodeDown
	}
	return cmp.Or(whyStuck(last), activation.RegistrationMissed)
}

// whyStuck returns the cause for an identity that came no further than a step. It returns nothing for a step that is
// not between the registration and the published ATX.
func whyStuck(last activation.ReachedStep) activation.Cause {
	switch last.Step {
	case activation.StepWaitPoet:
		if last.Failed {
			return activation.NoPoetProof
		}
		return activation.NodeDown // a running node would have asked for the PoET's proof
	case activation.StepProve:
		return activation.LateProof
	case activation.StepWaitPublish, activation.StepPublish:
		return activation.NotPublished
	default:
		return ""
	}
}
