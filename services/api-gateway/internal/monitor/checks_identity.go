package monitor

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// identityCheck runs the health checks of one identity.
type identityCheck struct {
	rows     *farmRows
	step     *activation.IdentityStep
	identity *pb.Identity
	// signsFrom is the earliest time at which the identity can be expected to sign.
	signsFrom time.Time
	findings  findings
}

// checkIdentities adds the findings of each identity. If an identity cannot work on this node, only the reason counts.
func (v *FarmView) checkIdentities(all findings) {
	signsFrom := v.rows.signsFrom()
	for i, identity := range v.identities {
		step := &v.rows.steps[i]
		c := identityCheck{rows: v.rows, step: step, identity: identity, signsFrom: signsFrom[step.Node], findings: all}
		if !worksHere(step.Step) {
			c.checkWhyItCannotWork()
			continue
		}
		c.checkStep()
		if hasPendingATX(step) {
			c.checkRegistration()
			c.checkPublication()
		}
		c.checkSchedule()
		c.checkKeyCopies()
		c.checkRewards()
	}
}

// signsFrom returns when each identity can be expected to sign. An identity first listens for another node with its
// key, and tries to sign only once in a layer. So that time is one layer after it has stopped listening.
func (r *farmRows) signsFrom() map[wire.NodeID]time.Time {
	from := make(map[wire.NodeID]time.Time, len(r.details))
	for i := range r.details {
		details := &r.details[i]
		listenedUntil := details.SigningSince
		if details.Signing.State() == signing.Listening {
			listenedUntil = r.now
		}
		from[details.Node] = listenedUntil.Add(r.network.LayerDuration)
	}
	return from
}

func (c *identityCheck) raise(cause *problems.Problem, note string) {
	c.findings.add(cause, triage.IdentityFinding{Identity: c.identity, Note: note})
}

func (c *identityCheck) raiseDeadline(symptom, note string, left time.Duration) {
	c.findings.add(problems.ATXAtRisk, triage.IdentityFinding{
		Identity: c.identity, Note: note, Subject: symptom, Duration: &left,
	})
}

// raiseError raises a problem with the error of the identity's step.
func (c *identityCheck) raiseError(cause *problems.Problem) {
	c.findings.add(cause, triage.IdentityFinding{
		Identity: c.identity, Note: c.step.Message, Class: c.step.MessageClass,
	})
}

// waitsToSign reports whether the identity holds back its ATX on purpose, because it listens for another node.
func (c *identityCheck) waitsToSign() bool {
	return c.step.Step == activation.StepPublish && c.rows.now.Before(c.signsFrom)
}

// checkWhyItCannotWork raises the problem of an identity that has no key, is halted or is retired. A retirement is a
// problem only if the identity is malicious.
func (c *identityCheck) checkWhyItCannotWork() {
	const noKey = "no running activation process has its key"
	step := c.step.Step
	reason := c.identity.Signing.GetReason()
	switch {
	case step == activation.StepNoKey && c.identity.Weight == 0: // it has no rewards to lose in this epoch
		c.raise(problems.IdleKeyMissing, noKey)
	case step == activation.StepNoKey:
		c.raise(problems.KeyMissing, noKey)
	case step == activation.StepHalted && c.identity.Failure != "": // only a broken chain of ATXs sets both
		c.raise(problems.ChainBroken, c.step.Message)
	case step == activation.StepHalted:
		c.findings.add(problems.SigningHalted, triage.IdentityFinding{
			Identity: c.identity, Note: c.step.Message, Subject: reason,
		})
	case reason == signing.Malicious.String():
		c.raise(problems.IdentityMalicious, c.step.Message)
	}
}

// checkStep raises the reason why the identity does not advance.
func (c *identityCheck) checkStep() {
	switch step := c.step; {
	case step.WrongCommitment:
		c.raise(problems.WrongCommitment, step.Message)
	case isDataUnavailable(step):
		c.raiseError(problems.PostDataUnavailable)
	case step.Message != "" && !c.waitsToSign():
		c.raiseError(problems.StepFailing)
	case c.isStuck():
		c.raise(problems.StepFailing, "it has spent a whole epoch in the step "+string(step.Step))
	}
}

// minStuckTime is for networks whose epochs are shorter than a proof on a busy machine.
const minStuckTime = 10 * time.Minute

// isStuck reports whether an identity has been in one step for a whole epoch. This needs no known cause: an identity
// that works shows that by its steps. Steps with an end, and new data, have checks of their own.
func (c *identityCheck) isStuck() bool {
	step := c.step
	mayTakeLong := step.Step == activation.StepInit || !step.Until.IsZero() || c.waitsToSign()
	if mayTakeLong || !isSmeshing(step.Step) || step.Since.IsZero() {
		return false
	}
	return c.rows.now.Sub(step.Since) > max(epochDuration(c.rows.network), minStuckTime)
}

// isDataUnavailable reports whether an identity's data on a disk is missing or damaged, and no post-service replaces
// it.
func isDataUnavailable(step *activation.IdentityStep) bool {
	return step.Unavailable && !step.Connected
}

// checkRegistration raises a problem if the PoET round begins soon, and the registration fails or is almost out of
// time.
func (c *identityCheck) checkRegistration() {
	if c.step.Step != activation.StepRegister {
		return
	}
	calendar := c.rows.calendarOf(c.step.Node)
	left := calendar.RoundStart(c.step.Publish).Sub(c.rows.now)
	shareOfEpoch := time.Duration(float64(epochDuration(c.rows.network)) * problems.RegistrationShare)
	roundIsNear := left < max(shareOfEpoch, c.rows.network.LayerDuration)
	overdue := c.step.Message != "" || left < calendar.Poet.GracePeriod/4
	if roundIsNear && overdue {
		note := cmp.Or(c.step.Message, "not registered yet")
		when := "begins in {duration}"
		if left <= 0 {
			when = "has begun"
		}
		c.raiseDeadline("An identity is not registered with any PoET and its round "+when, note, left)
	}
}

// checkPublication raises a problem if the identity's pending ATX is late.
func (c *identityCheck) checkPublication() {
	now := c.rows.now
	calendar := c.rows.calendarOf(c.step.Node)
	if !isATXLate(calendar, c.step, now) {
		return
	}
	// An identity that waits to sign still registers for the next round, so only the end of the epoch matters for it.
	epochEndsSoon := calendar.PublishEnds(c.step.Publish).Sub(now) < calendar.Poet.CycleGap
	if c.waitsToSign() && !epochEndsSoon {
		return
	}
	left := atxDue(calendar, c.step.Publish, now).Sub(now)
	note := cmp.Or(c.step.Message, "its ATX is not published yet")
	c.raiseDeadline("An identity has {duration} left to publish its ATX", note, left)
}

// isATXLate reports whether an identity has missed its cycle gap, or is stuck in it. Proving may take all of the gap.
func isATXLate(calendar atx.Calendar, step *activation.IdentityStep, now time.Time) bool {
	gapHasClosed := !now.Before(calendar.RoundStart(step.Publish + 1))
	if gapHasClosed {
		return true
	}
	stuck := step.Message != "" || step.Step == activation.StepWaitPoet
	sinceGapOpened := now.Sub(calendar.RoundEnds(step.Publish))
	tolerance := max(time.Duration(problems.StuckShare*float64(calendar.Poet.CycleGap)), time.Minute)
	return stuck && sinceGapOpened > tolerance
}

// checkSchedule raises a problem if the identity's option names a schedule that is not configured.
func (c *identityCheck) checkSchedule() {
	option := c.rows.scheduled[c.step.Node].Option
	if option == "" || option == schedule.Auto {
		return
	}
	if _, configured := c.rows.schedules.Named(option); !configured {
		used := cmp.Or(c.identity.NextSchedule, c.identity.Schedule)
		c.raise(problems.ScheduleUnknown, fmt.Sprintf("its schedule %s is not configured, so it is using %s", option,
			used))
	}
}

func (c *identityCheck) checkKeyCopies() {
	if c.rows.keyCopies.Loaded[c.step.Node] < c.rows.keyCopies.Replicas {
		c.raise(problems.KeyNotCopied, "an activation replica is missing its key")
	}
}

// checkRewards raises a problem if the identity has recently lost an eligibility, although it was expected to sign.
func (c *identityCheck) checkRewards() {
	lost, found := c.rows.earnings.recentLosses[c.step.Node]
	if found && c.rows.network.Clock().Start(lost.layer).After(c.signsFrom) {
		reason := strings.ReplaceAll(string(lost.reason), "_", " ")
		note := fmt.Sprintf("no reward in layer %d: %s", lost.layer, reason)
		found := triage.IdentityFinding{Identity: c.identity, Note: note, At: c.rows.network.Clock().Start(lost.layer)}
		c.findings.add(problems.EligibilitiesLost, found)
	}
}

// checkIncidents turns the failures that activation has recently recorded into findings.
func (v *FarmView) checkIncidents(all findings) {
	for _, incident := range v.rows.incidents {
		step := v.stepOf(incident.Node)
		if step == nil { // the identity was removed
			continue
		}
		found := triage.IdentityFinding{Identity: v.Identity(incident.Node), Note: incident.Text}
		switch incident.Event {
		case activation.IncidentRefused:
			rule, _ := signing.RuleOf(signing.SlotKind(incident.Kind))
			found.Subject = rule.Name
			all.add(problems.GuardRefusal, found)
		case activation.IncidentMissed:
			found.At = v.rows.calendarOf(incident.Node).EpochStart(incident.Epoch - 1) // it was to be published then
			if isSmeshing(step.Step) {
				all.add(problems.ATXMissed, found)
			}
		case activation.IncidentTask:
			found.Subject = contract.TaskTitle(incident.TaskKind.String()) + " failed"
			found.Note = "its task" + v.onDisk(incident.Disk) + " failed: " + incident.Text
			found.Class = incident.ErrorClass
			if incident.TaskKind != contract.PostCheck { // the damage that a check has found is still there
				found.At = incident.At
			}
			all.add(problems.TaskFailed, found)
		case activation.IncidentLease:
			needsLease := v.rows.keys[incident.Node] && !step.Step.Silent()
			if needsLease {
				all.add(problems.IdentityWithoutLease, found)
			}
		}
	}
}
