package network

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/pkg/wire"
)

// RuleVersion numbers the sets of rules that a network can have (spec 10 §1).
type RuleVersion uint8

// The versions of the rules.
const (
	// OriginalRules are the rules of go-spacemesh.
	OriginalRules RuleVersion = 0
	// StrictRules are the rules of spec 10.
	StrictRules RuleVersion = 1
	// LatestRules is the newest version that this release knows. It knows all earlier ones.
	LatestRules = StrictRules
)

// MaxRuleSwitches bounds a RuleSchedule, which peers send to each other.
const MaxRuleSwitches = 32

// ErrRuleSchedule is returned for a RuleSchedule that is not valid.
var ErrRuleSchedule = errors.New("invalid rule version schedule")

// RuleSwitch is a version of the rules, and the first epoch in which it applies.
type RuleSwitch struct {
	Epoch   wire.EpochID
	Version RuleVersion
}

// RuleSchedule has the switches of a network, ascending. Before the first one, the network has the OriginalRules.
type RuleSchedule []RuleSwitch

// Validate returns ErrRuleSchedule unless both the epochs and the versions rise from 1 on. So two schedules that mean
// the same are equal.
func (s RuleSchedule) Validate() error {
	if len(s) > MaxRuleSwitches {
		return fmt.Errorf("%w: %d switches, expected at most %d", ErrRuleSchedule, len(s), MaxRuleSwitches)
	}
	var last RuleSwitch
	for _, next := range s {
		if next.Epoch <= last.Epoch || next.Version <= last.Version {
			return fmt.Errorf("%w: version %d from epoch %d, expected a version above %d from an epoch after %d",
				ErrRuleSchedule, next.Version, next.Epoch, last.Version, last.Epoch)
		}
		last = next
	}
	return nil
}

// At returns the version that applies in an epoch.
func (s RuleSchedule) At(epoch wire.EpochID) RuleVersion {
	version := OriginalRules
	for _, next := range s {
		if next.Epoch <= epoch {
			version = next.Version
		}
	}
	return version
}

// StrictFrom returns the first epoch of the strict rules; 0 is never.
func (s RuleSchedule) StrictFrom() wire.EpochID {
	first, _ := s.FirstAbove(OriginalRules)
	return first.Epoch
}

// FirstAbove returns the first switch that a release cannot follow if it knows the rules up to a version.
func (s RuleSchedule) FirstAbove(version RuleVersion) (_ RuleSwitch, found bool) {
	for _, next := range s {
		if next.Version > version {
			return next, true
		}
	}
	return RuleSwitch{}, false
}

// Lacks returns the version of the first switch of another schedule that s does not have, with the first epoch in which
// the two schedules differ. That epoch is the earlier one if the other schedule has postponed a switch.
func (s RuleSchedule) Lacks(other RuleSchedule) (_ RuleSwitch, found bool) {
	for i, next := range other {
		if slices.Contains(s, next) {
			continue
		}
		if i < len(s) {
			next.Epoch = min(next.Epoch, s[i].Epoch)
		}
		return next, true
	}
	return RuleSwitch{}, false
}

// String returns a text such as "version 1 from epoch 5".
func (s RuleSchedule) String() string {
	texts := make([]string, len(s))
	for i, next := range s {
		texts[i] = fmt.Sprintf("version %d from epoch %d", next.Version, next.Epoch)
	}
	return strings.Join(texts, ", ")
}
