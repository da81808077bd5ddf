package monitor

import (
	"cmp"
	"fmt"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// scheduleOf returns the schedule that an identity follows now.
func (f *facts) scheduleOf(id wire.NodeID) schedule.Schedule {
	st := f.scheduled[id]
	return f.schedules.Present(&st.State, st.Pending)
}

// calendarOf returns the deadlines of an identity.
func (f *facts) calendarOf(id wire.NodeID) atx.Calendar { return f.scheduleOf(id).Calendar(f.network) }

// addSchedules names the schedules of the identities, and collects those in use.
func (v *Inventory) addSchedules() {
	f := v.facts
	v.followers = make(map[string]uint32)
	seen := make(map[time.Duration]bool)
	for n, i := range v.identities {
		id := f.steps[n].Node
		st, present := f.scheduled[id], f.scheduleOf(id)
		i.Schedule = present.Name
		if i.Options != nil {
			i.Options.Schedule = st.Option
		}
		if next := f.schedules.Next(&st.State); next.Name != present.Name {
			i.NextSchedule = next.Name
		}
		if i.NextDeadline == nil {
			continue
		}
		v.followers[present.Name]++
		if !seen[present.PhaseShift] {
			seen[present.PhaseShift] = true
			v.inUse = append(v.inUse, present)
		}
	}
	if len(v.inUse) == 0 {
		v.inUse = append(v.inUse, f.schedules.Next(new(schedule.State)))
	}
}

// SchedulesInUse returns a schedule for each phase that a smeshing identity follows, and at least one.
func (v *Inventory) SchedulesInUse() []schedule.Schedule { return v.inUse }

// nextDeadline returns the earliest of the schedules in use.
func (v *Inventory) nextDeadline(now time.Time) (next *pb.Deadline) {
	for _, s := range v.inUse {
		d := nextDeadline(s.Calendar(v.facts.network), now)
		if d.Name == registrationCloses && len(v.inUse) > 1 {
			d.Name = fmt.Sprintf("registration of %s closes", s.Name)
		}
		if next == nil || d.Time.AsTime().Before(next.Time.AsTime()) {
			next = d
		}
	}
	return next
}

// schedules describes the configured ones.
func (v *Inventory) schedules(now time.Time) (out []*pb.Schedule) {
	for _, s := range v.facts.schedules.All {
		c := s.Calendar(v.facts.network)
		closes := c.RoundStart(c.PlanChallenge(now, nil).Publish)
		out = append(out, &pb.Schedule{
			Name: s.Name, PhaseShift: durationpb.New(s.PhaseShift), CycleGap: durationpb.New(s.CycleGap),
			GracePeriod: durationpb.New(s.GracePeriod), Poets: s.PoETs, Identities: v.followers[s.Name],
			NextGap: &pb.CycleGap{Opens: timestamppb.New(closes.Add(-s.CycleGap)), Closes: timestamppb.New(closes)},
		})
	}
	return out
}

// checkSchedule finds an option that names a schedule which is not configured.
func (v *Inventory) checkSchedule(all findings, id wire.NodeID, i *pb.Identity) {
	option := v.facts.scheduled[id].Option
	if _, known := v.facts.schedules.Named(option); !known && option != "" && option != schedule.Auto {
		note := fmt.Sprintf("its schedule %s is not configured, so it uses %s",
			option, cmp.Or(i.NextSchedule, i.Schedule))
		all.add(problems.ScheduleUnknown, finding{identity: i, note: note})
	}
}
