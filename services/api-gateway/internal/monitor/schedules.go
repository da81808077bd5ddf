package monitor

import (
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// scheduleOf returns the schedule that an identity follows now.
func (r *farmRows) scheduleOf(id wire.NodeID) schedule.Schedule {
	stored := r.scheduled[id]
	return r.schedules.Current(&stored.State, stored.Pending)
}

// nextScheduleOf returns the schedule of an identity's next registration.
func (r *farmRows) nextScheduleOf(id wire.NodeID) schedule.Schedule {
	stored := r.scheduled[id]
	return r.schedules.Next(&stored.State)
}

// calendarOf returns the times of the schedule that an identity follows now.
func (r *farmRows) calendarOf(id wire.NodeID) atx.Calendar {
	return r.scheduleOf(id).Calendar(r.network)
}

// addSchedules names the schedules of each identity, and collects the schedules that smeshing identities use.
func (v *FarmView) addSchedules() {
	rows := v.rows
	v.identitiesBySchedule = make(map[string]uint32)
	for i, identity := range v.identities {
		step := &rows.steps[i]
		current := rows.scheduleOf(step.Node)
		identity.Schedule = current.Name
		if next := rows.nextScheduleOf(step.Node); next.Name != current.Name {
			identity.NextSchedule = next.Name
		}
		if identity.Options != nil {
			identity.Options.Schedule = rows.scheduled[step.Node].Option
		}
		if isSmeshing(step.Step) {
			v.countUse(current)
			v.addStage(stage{current.Calendar(rows.network), current.Name, step.Step, step.Publish})
		}
	}
	if len(v.schedulesInUse) == 0 {
		forNewIdentities := rows.schedules.Next(new(schedule.State))
		v.schedulesInUse = append(v.schedulesInUse, forNewIdentities)
	}
}

// countUse records that one more identity uses a schedule.
func (v *FarmView) countUse(used schedule.Schedule) {
	v.identitiesBySchedule[used.Name]++
	samePhase := func(other schedule.Schedule) bool { return other.PhaseShift == used.PhaseShift }
	if !slices.ContainsFunc(v.schedulesInUse, samePhase) {
		v.schedulesInUse = append(v.schedulesInUse, used)
	}
}

func (v *FarmView) addStage(s stage) {
	if !slices.Contains(v.stages, s) {
		v.stages = append(v.stages, s)
	}
}

// SchedulesInUse returns a schedule for each phase that a smeshing identity follows, and at least one schedule.
func (v *FarmView) SchedulesInUse() []schedule.Schedule { return v.schedulesInUse }

// describeSchedules returns all configured schedules, each with its next cycle gap.
func (v *FarmView) describeSchedules(now time.Time) (out []*pb.Schedule) {
	for _, configured := range v.rows.schedules.All {
		gapCloses := nextRoundStart(configured.Calendar(v.rows.network), now)
		out = append(out, &pb.Schedule{
			Name:        configured.Name,
			PhaseShift:  durationpb.New(configured.PhaseShift),
			CycleGap:    durationpb.New(configured.CycleGap),
			GracePeriod: durationpb.New(configured.GracePeriod),
			Poets:       configured.PoETs,
			Identities:  v.identitiesBySchedule[configured.Name],
			NextGap:     cycleGap(gapCloses.Add(-configured.CycleGap), gapCloses),
		})
	}
	return out
}
