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

// nextRegistration returns the end of the registration that an identity can still reach.
func nextRegistration(c atx.Calendar, now time.Time) *pb.Deadline {
	return deadline(registrationCloses, c.RoundStart(c.PlanChallenge(now, nil).Publish))
}

// nextDeadline returns the next time after which an identity that is late loses an epoch.
func nextDeadline(c atx.Calendar, now time.Time) *pb.Deadline {
	if now.Before(c.Clock.Genesis) {
		return deadline("network begins", c.Clock.Genesis)
	}
	next := nextRegistration(c, now)
	if end := c.PublishEnds(c.EpochAt(now)); end.Before(next.Time.AsTime()) {
		return deadline("epoch ends", end)
	}
	return next
}

// atxDue returns when an ATX must be published: before the next round begins, or the identity skips
// an epoch; once that has passed, before the ATX itself is lost.
func atxDue(c atx.Calendar, publish wire.EpochID, now time.Time) time.Time {
	if next := c.RoundStart(publish + 1); now.Before(next) && next.Before(c.PublishEnds(publish)) {
		return next
	}
	return c.PublishEnds(publish)
}

// deadlineOf returns an identity's next deadline; nil if it does not work on an ATX.
func deadlineOf(c atx.Calendar, s *activation.IdentityStep, now time.Time) *pb.Deadline {
	switch {
	case s.Step == activation.StepStopped, s.Step.Silent(), s.Step == activation.StepNoKey:
		return nil
	case s.Publish == 0, s.Step == activation.StepPublished:
		return nextRegistration(c, now)
	case s.Step == activation.StepWaitWindow, s.Step == activation.StepRegister:
		return deadline(registrationCloses, c.RoundStart(s.Publish))
	}
	return deadline("ATX due", atxDue(c, s.Publish, now))
}
