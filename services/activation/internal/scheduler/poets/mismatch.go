package poets

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

// Differences between a PoET's description and its schedule.
var (
	// ErrPhaseShift prevents registrations, because they would be for another epoch (spec 03 §14.5).
	ErrPhaseShift = errors.New("PoET's phase shift differs from its schedule")
	// ErrCycleGap does not: the proof only comes earlier or later than identities expect.
	ErrCycleGap = errors.New("PoET's cycle gap differs from its schedule")
)

// compareWithSchedule notes and returns how a description differs from the server's schedule.
func (s *Server) compareWithSchedule(info *rest.Info) (mismatch error) {
	const format = "%w: %s reports %v, but schedule %s has %v"
	switch own := &s.schedule; {
	case info.PhaseShift != own.PhaseShift:
		mismatch = fmt.Errorf(format, ErrPhaseShift, s.name, info.PhaseShift, own.Name, own.PhaseShift)
	case info.CycleGap != own.CycleGap:
		mismatch = fmt.Errorf(format, ErrCycleGap, s.name, info.CycleGap, own.Name, own.CycleGap)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if mismatch != nil && s.mismatch == nil {
		s.deps.Log.Warn("PoET does not match its schedule", "poet", s.name, "err", mismatch)
	}
	s.mismatch = mismatch
	return mismatch
}

// Mismatch returns ErrPhaseShift or ErrCycleGap if the server's last description differed from its schedule.
func (s *Server) Mismatch() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.mismatch
}

// SettingOf returns the name of the setting that a mismatch is about.
func SettingOf(mismatch error) string {
	if errors.Is(mismatch, ErrPhaseShift) {
		return "phase-shift"
	}
	return "cycle-gap"
}

// minWatchPause is for settings that cache no description.
const minWatchPause = 10 * time.Second

// Watch compares the servers with their schedules until ctx ends, so that a mistake shows before an identity depends
// on it. The default schedule's are left to its identities, which ask while they wait for the window: a node without
// PoST data has no reason to contact the PoETs of its preset.
func (all *Servers) Watch(ctx context.Context) {
	group, ctx := actor.NewGroup(ctx)
	defer group.Join()
	for _, s := range all.list {
		group.Spawn(func() {
			for pause := time.Duration(0); actor.Sleep(ctx, pause) == nil; pause = max(all.cfg.InfoTTL, minWatchPause) {
				if s.schedule.Name != schedule.Default || s.Mismatch() != nil {
					_, _ = s.Info(ctx) // it notes a mismatch; registrations report other failures
				}
			}
		})
	}
}

// askTimeout is how long an operator waits for the descriptions of PoETs.
const askTimeout = 5 * time.Second

// Ask requests the descriptions of servers, and returns for each its mismatch or its failure, or nil.
func Ask(ctx context.Context, servers []*Server) []error {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	errs := make([]error, len(servers))
	var group actor.Group
	for i, s := range servers {
		group.Spawn(func() {
			if _, err := s.Info(ctx); err != nil && !errors.Is(err, ErrPhaseShift) {
				errs[i] = fmt.Errorf("PoET %s is not available: %w", s.name, err)
			} else {
				errs[i] = s.Mismatch()
			}
		})
	}
	group.Join()
	return errs
}
