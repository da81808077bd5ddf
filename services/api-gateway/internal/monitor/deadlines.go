package monitor

import (
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

const registrationCloses = "registration closes"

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

// nextDeadlineIn returns the next time in a calendar after which an identity that is late loses an epoch.
func nextDeadlineIn(calendar atx.Calendar, now time.Time) *pb.Deadline {
	if now.Before(calendar.Clock.Genesis) {
		return deadline("network begins", calendar.Clock.Genesis)
	}
	roundStart := nextRoundStart(calendar, now)
	epochEnd := calendar.PublishEnds(calendar.EpochAt(now))
	if epochEnd.Before(roundStart) {
		return deadline("epoch ends", epochEnd)
	}
	return deadline(registrationCloses, roundStart)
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
		return deadline("ATX due", atxDue(calendar, step.Publish, now))
	}
}
