package schedule

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// Default is the name of the schedule that go-spacemesh's settings describe.
	Default = "default"
	// Auto is the option with which the node chooses an identity's schedule.
	Auto = "auto"
	// Unset requests the empty option, which selects the node's schedule.
	Unset = "-"
)

var validName = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,39}$`)

// ValidName reports whether a text has the form of a schedule's name.
func ValidName(name string) bool { return validName.MatchString(name) }

// Imported returns an identity's option after the import of its key. The empty request keeps the stored option: it
// may have come with the identity's records, of which the client knows nothing.
func Imported(requested, stored string) string {
	if requested == Unset {
		return ""
	}
	return cmp.Or(requested, stored)
}

// Schedule is a group of PoETs with the times of their rounds.
type Schedule struct {
	Name string
	network.PoetParams
	// PoETs are URLs.
	PoETs []string
}

// Calendar returns the deadlines of the schedule's identities.
func (s Schedule) Calendar(n *network.Params) atx.Calendar {
	c := atx.CalendarOf(n)
	c.Poet = s.PoetParams
	return c
}

// Set has the schedules of a node.
type Set struct {
	// All begins with Default.
	All []Schedule
	// Option is for identities without their own: a name or Auto. Empty is Default.
	Option string
}

// Only returns the set of a node without named schedules.
func Only(n *network.Params, poets ...string) Set {
	return Set{All: []Schedule{{Name: Default, PoetParams: n.Poet, PoETs: poets}}}
}

// Usable returns the schedules that have PoETs. Only Default can lack them.
func (s Set) Usable() []Schedule {
	if len(s.All[0].PoETs) == 0 {
		return s.All[1:]
	}
	return s.All
}

// Named returns the schedule with a name, or else the first one whose PhaseName that is.
func (s Set) Named(name string) (Schedule, bool) {
	if found, ok := named(s.All, name); ok {
		return found, true
	}
	return first(s.Usable(), func(s Schedule) bool { return PhaseName(s.PhaseShift) == name })
}

// PhaseName returns a name such as phase-288h. With it an identity keeps its phase on a node whose names of
// schedules are not known.
func PhaseName(shift time.Duration) string {
	switch {
	case shift%time.Hour == 0:
		return fmt.Sprintf("phase-%dh", shift/time.Hour)
	case shift%time.Second == 0:
		return fmt.Sprintf("phase-%ds", shift/time.Second)
	}
	return fmt.Sprintf("phase-%dms", shift.Milliseconds())
}

func named(list []Schedule, name string) (Schedule, bool) {
	return first(list, func(s Schedule) bool { return s.Name == name })
}

func first(list []Schedule, match func(Schedule) bool) (Schedule, bool) {
	if i := slices.IndexFunc(list, match); i >= 0 {
		return list[i], true
	}
	return Schedule{}, false
}

// Check returns why an identity cannot have an option. The empty option selects the node's schedule.
func (s Set) Check(option string) error {
	switch found, ok := s.Named(option); {
	case option == "", option == Auto:
	case !ok:
		var names []string
		for _, known := range s.All {
			names = append(names, known.Name)
		}
		return fmt.Errorf("schedule %.50q is not configured; expected %s or %s",
			option, strings.Join(names, ", "), Auto)
	case len(found.PoETs) == 0 && len(s.All) > 1:
		return fmt.Errorf("schedule %s has no PoETs; choose another one, or %s", option, Auto)
	}
	return nil
}

// Chosen returns the schedule that an identity's option, or else the node's, names. Without one the node chooses:
// also if the name is not configured any more, because that must not end the identity's rewards.
func (s Set) Chosen(st *State) (Schedule, bool) { return s.Named(cmp.Or(st.Option, s.Option, Default)) }

// Settled returns the schedule that an identity has if the node chooses and sees no reason for a change. A new
// identity has none.
func (s Set) Settled(st *State) (Schedule, bool) {
	found, ok := named(s.Usable(), st.Assigned)
	if !ok && st.Last.Publish > 0 {
		return s.withPhase(st.Last.Schedule, st.Last.PhaseShift)
	}
	return found, ok
}

// withPhase returns a schedule with a phase shift: that with the name, or else one that it may have been renamed to.
func (s Set) withPhase(name string, phase time.Duration) (Schedule, bool) {
	if found, ok := named(s.Usable(), name); ok && found.PhaseShift == phase {
		return found, true
	}
	return first(s.Usable(), func(s Schedule) bool { return s.PhaseShift == phase })
}

// Next returns the schedule of an identity's next challenge.
func (s Set) Next(st *State) Schedule {
	if found, ok := s.Chosen(st); ok {
		return found
	}
	if found, ok := s.Settled(st); ok {
		return found
	}
	if usable := s.Usable(); len(usable) > 0 {
		return usable[0]
	}
	return s.All[0]
}

// Current returns the schedule that an identity follows now: the schedule of its stored challenge, whose publish epoch
// is pending, or else Next. A challenge keeps its times. If no configured schedule has its phase shift any more, the
// result has no PoETs.
func (s Set) Current(st *State, pending wire.EpochID) Schedule {
	last := &st.Last
	if pending == 0 || last.Publish != pending {
		return s.Next(st)
	}
	found, ok := s.withPhase(last.Schedule, last.PhaseShift)
	if !ok {
		found = Schedule{Name: last.Schedule, PoetParams: s.All[0].PoetParams}
	}
	found.PhaseShift = last.PhaseShift
	found.CycleGap = last.CycleGap
	return found
}
