package schedule

import (
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// State is what is stored about the schedule of an identity: in a row, beside its key, and in its export.
type State struct {
	// Option is a name or Auto; empty is the node's.
	Option string `json:"option,omitempty"`
	// Assigned is the schedule of its last challenge, unless the node has moved it to another one since.
	Assigned string `json:"assigned,omitempty"`
	// Changed is when an operator or the node last chose, in microseconds since 1970.
	Changed int64     `json:"changed,omitempty"`
	Last    Challenge `json:"last_challenge,omitzero"`
}

// Challenge is what remains of an identity's last challenge after it is published or dropped. No other challenge may
// be built for its epoch, because a PoET may have accepted it without a reply.
type Challenge struct {
	// Publish is 0 if the identity has had none.
	Publish     wire.EpochID `json:"publish_epoch"`
	Hash        wire.Hash32  `json:"hash"`
	Positioning wire.ATXID   `json:"positioning"`

	Schedule   string        `json:"schedule"`
	PhaseShift time.Duration `json:"phase_shift"`
	CycleGap   time.Duration `json:"cycle_gap"`
}

// Check returns why a state from another node cannot be one.
func (st *State) Check() error {
	for _, name := range []string{st.Option, st.Assigned, st.Last.Schedule} {
		if name != "" && !ValidName(name) {
			return fmt.Errorf("%.50q is not a schedule name", name)
		}
	}
	changeOutOfRange := st.Changed < 0 || st.Changed > maxChanged
	hasNegativeTime := st.Last.PhaseShift < 0 || st.Last.CycleGap < 0
	if changeOutOfRange || hasNegativeTime {
		return errors.New("a time of the schedule is out of range")
	}
	return nil
}

// maxChanged is after the year 3000. Later changes must be able to exceed it.
const maxChanged = 1 << 55

// IsAheadOf reports whether the state has a choice or a challenge that another one lacks.
func (st *State) IsAheadOf(other *State) bool {
	return st.Changed > other.Changed || st.Last.Publish > other.Last.Publish
}

// Plan is atx.Calendar.PlanChallenge, but never for an epoch before the epoch of the last challenge. Only a change of
// the phase shift, or of the clock, leads there.
func (st *State) Plan(c atx.Calendar, now time.Time, previous wire.EpochID) atx.Plan {
	return c.PlanChallenge(now, new(max(previous, max(st.Last.Publish, 1)-1)))
}

// Window is the time in which an identity must prove, publish and register again, so that it skips no epoch.
type Window struct {
	// Schedule is the one whose registration closes the window.
	Schedule      Schedule
	Opens, Closes time.Time
}

// Window returns that for a publish epoch. It is the cycle gap, unless the identity changes to a later phase then.
func (s Set) Window(n *network.Params, st *State, publish wire.EpochID) Window {
	w := Window{Schedule: s.Current(st, publish)}
	w.Opens = w.Schedule.Calendar(n).RoundEnds(publish)
	if next := s.Next(st); next.PhaseShift > w.Schedule.PhaseShift {
		w.Schedule = next
	}
	c := w.Schedule.Calendar(n)
	if w.Closes = c.RoundStart(publish + 1); w.Closes.After(c.PublishEnds(publish)) {
		w.Closes = c.PublishEnds(publish)
	}
	return w
}

// Cost is whether a change of schedule makes an identity skip an epoch.
type Cost uint8

// The costs of a change. The zero Cost is unknown, and so needs a confirmation like a loss.
const (
	Free Cost = iota + 1
	// Tight: the new registration closes within the gap of the pending ATX, which must be published by then.
	Tight
	LosesEpoch
)

// Outlook is the first registration of an identity after a change.
type Outlook struct {
	Publish wire.EpochID
	Closes  time.Time
	Cost    Cost
}

// Outlook returns what follows if an identity's next schedule becomes another one. pending is the publish epoch of its
// stored challenge, or 0.
func (s Set) Outlook(n *network.Params, st *State, pending wire.EpochID, to Schedule, now time.Time) Outlook {
	// The identity can build its next challenge between ready and latest, because a pending ATX comes first.
	ready := now
	latest := now
	if pending > 0 {
		c := s.Current(st, pending).Calendar(n)
		ready = later(now, later(c.RoundEnds(pending), c.EpochStart(pending)))
		latest = c.RoundStart(pending + 1)
	}
	next := func(of Schedule) Outlook {
		c := of.Calendar(n)
		publish := st.Plan(c, ready, pending).Publish
		return Outlook{Publish: publish, Closes: c.RoundStart(publish)}
	}
	// A change loses an epoch if it delays the next ATX. It is tight if it keeps the epoch, but the registration closes
	// earlier, and possibly before the pending ATX is done.
	before := next(s.Next(st))
	after := next(to)
	switch {
	case after.Publish > before.Publish:
		after.Cost = LosesEpoch
	case after.Publish == before.Publish && after.Closes.Before(before.Closes) && after.Closes.Before(latest):
		after.Cost = Tight
	default:
		after.Cost = Free
	}
	return after
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
