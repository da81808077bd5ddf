package monitor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Names of deadlines. Their first word is the subject, after which the status may name a schedule.
const (
	registrationCloses = "registration closes"
	atxIsDue           = "ATX due"
)

func deadline(name string, at time.Time) *pb.Deadline {
	return &pb.Deadline{Name: name, Time: timestamppb.New(at)}
}

func cycleGap(opens, closes time.Time) *pb.CycleGap {
	return &pb.CycleGap{Opens: timestamppb.New(opens), Closes: timestamppb.New(closes)}
}

// nextRoundStart returns the start of the next PoET round that an identity can still join. Registration closes then.
func nextRoundStart(calendar atx.Calendar, now time.Time) time.Time {
	return calendar.RoundStart(calendar.PlanChallenge(now, nil).Publish)
}

// atxDue returns when an ATX must be published. That is the start of the next round, which the identity would otherwise
// miss. Once that has passed, it is the end of the epoch, after which the ATX itself is lost.
func atxDue(calendar atx.Calendar, publish wire.EpochID, now time.Time) time.Time {
	roundStart := calendar.RoundStart(publish + 1)
	epochEnd := calendar.PublishEnds(publish)
	if now.Before(roundStart) && roundStart.Before(epochEnd) {
		return roundStart
	}
	return epochEnd
}

// isSmeshing reports whether an identity in this state works towards ATXs.
func isSmeshing(step activation.Step) bool { return worksHere(step) && step != activation.StepStopped }

// hasPendingATX reports whether an identity has begun an ATX, and has not published it yet.
func hasPendingATX(step *activation.IdentityStep) bool {
	return step.Publish > 0 && step.Step != activation.StepPublished
}

// deadlineOf returns an identity's next deadline; nil if it is not smeshing.
func deadlineOf(calendar atx.Calendar, step *activation.IdentityStep, now time.Time) *pb.Deadline {
	switch {
	case !isSmeshing(step.Step):
		return nil
	case !hasPendingATX(step):
		return deadline(registrationCloses, nextRoundStart(calendar, now))
	case step.Step == activation.StepWaitWindow, step.Step == activation.StepRegister:
		return deadline(registrationCloses, calendar.RoundStart(step.Publish))
	default:
		return deadline(atxIsDue, atxDue(calendar, step.Publish, now))
	}
}

// stage has all that an identity's deadline depends on. Even a large farm is in only a few stages.
type stage struct {
	calendar atx.Calendar
	schedule string
	step     activation.Step
	publish  wire.EpochID
}

// deadlineAt returns the next deadline of the identities in a stage. The stage may be outdated, as while Postgres is
// unavailable. If its deadline has passed, the next one is that of the next registration.
func (s stage) deadlineAt(now time.Time) *pb.Deadline {
	next := deadlineOf(s.calendar, &activation.IdentityStep{Step: s.step, Publish: s.publish}, now)
	if next.Time.AsTime().Before(now) {
		return deadline(registrationCloses, nextRoundStart(s.calendar, now))
	}
	return next
}

// nextDeadline returns the earliest deadline of the smeshing identities. If there are none, it returns the deadline
// that a new identity would have.
func (v *FarmView) nextDeadline(now time.Time) *pb.Deadline {
	calendar := v.schedulesInUse[0].Calendar(v.rows.network)
	if now.Before(calendar.Clock.Genesis) {
		return deadline("network begins", calendar.Clock.Genesis)
	}
	if len(v.stages) == 0 {
		return deadline(registrationCloses, nextRoundStart(calendar, now))
	}
	var all []*pb.Deadline
	for _, each := range v.stages {
		next := each.deadlineAt(now)
		if len(v.schedulesInUse) > 1 {
			subject, event, _ := strings.Cut(next.Name, " ")
			next.Name = fmt.Sprintf("%s of %s %s", subject, each.schedule, event)
		}
		all = append(all, next)
	}
	// At the end of a cycle gap both deadlines coincide. By its name the ATX comes first, as it does in the work.
	return slices.MinFunc(all, func(a, b *pb.Deadline) int {
		return cmp.Or(a.Time.AsTime().Compare(b.Time.AsTime()), cmp.Compare(a.Name, b.Name))
	})
}
