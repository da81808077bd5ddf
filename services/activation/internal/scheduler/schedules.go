package scheduler

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
)

// setSchedule handles an operator's request to change the schedule of identities. It asks the PoETs first, and adds
// their problems to the warnings of the reply.
func (s *Scheduler) setSchedule(
	ctx context.Context, r contract.SetScheduleRequest,
) (reply contract.SetScheduleReply, err error) {
	if err := s.cfg.Schedules.Check(r.Schedule); err != nil {
		return reply, bus.Errorf(bus.BadRequest, "%v", err)
	}
	warnings, err := s.askPoets(ctx, r.Schedule)
	if err != nil {
		return reply, err
	}
	reply, err = s.schedules.Change(ctx, &r)
	reply.Warnings = append(reply.Warnings, warnings...)
	reply.Warnings = reply.Warnings[:min(len(reply.Warnings), contract.MaxScheduleWarnings)]
	return reply, err
}

// askPoets compares the schedules that an option may lead to with what their PoETs state. It fails if all PoETs of a
// schedule have another phase shift. Other problems are only warnings: an unavailable PoET may be back in time.
func (s *Scheduler) askPoets(ctx context.Context, option string) (warnings []string, err error) {
	targets := s.cfg.Schedules.Usable()
	if chosen, ok := s.cfg.Schedules.Chosen(&schedule.State{Option: option}); ok {
		targets = []schedule.Schedule{chosen}
	}
	var servers []*poets.Server
	for _, target := range targets {
		servers = append(servers, s.poets.Of(target)...)
	}
	problems := poets.Ask(ctx, servers)
	for _, err := range problems {
		if err != nil {
			warnings = append(warnings, strings.ToValidUTF8(fmt.Sprintf("%.500s", err), "?"))
		}
	}
	for _, target := range targets {
		ofTarget := problems[:len(target.PoETs)] // the problems are in the order of the servers
		problems = problems[len(target.PoETs):]
		mayAccept := func(problem error) bool { return !errors.Is(problem, poets.ErrPhaseShift) }
		if len(ofTarget) > 0 && !slices.ContainsFunc(ofTarget, mayAccept) {
			return nil, bus.Errorf(bus.BadRequest, "%v; correct its phase-shift first", ofTarget[0])
		}
	}
	return warnings, nil
}
