package config

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/configfile"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	ruleVersionsPath = "smeshery.rule-versions"
	strictFromPath   = "smeshery.strict-from"
)

var errStrictFrom = errors.New(strictFromPath + " no longer exists")

// RuleVersions are the versions of the rules, by the epoch from which on each applies. They may include versions that
// this release does not know (docs/design/consensus.md). Their flag and their variable are JSON.
type RuleVersions map[uint32]network.RuleVersion

// UnmarshalText parses the flag.
func (v *RuleVersions) UnmarshalText(text []byte) error {
	raw, err := configfile.ParseJSON[map[string]any](text)
	if err != nil {
		return fmt.Errorf(`expected versions by epoch, such as {"5": 1}: %w`, err)
	}
	return v.read(raw)
}

func (v *RuleVersions) read(raw any) error {
	if text, isText := raw.(string); isText {
		return v.UnmarshalText([]byte(text))
	}
	all, err := byEpoch(raw)
	if err != nil {
		return err
	}
	*v = make(RuleVersions, len(all))
	for epoch, version := range all {
		if version < 0 || version > math.MaxUint8 {
			return fmt.Errorf("%w: version %d, expected 1 to %d", network.ErrRuleSchedule, version, math.MaxUint8)
		}
		(*v)[epoch] = network.RuleVersion(version)
	}
	return v.Schedule().Validate()
}

// Schedule returns the switches in their order.
func (v *RuleVersions) Schedule() (schedule network.RuleSchedule) {
	for _, epoch := range slices.Sorted(maps.Keys(*v)) {
		schedule = append(schedule, network.RuleSwitch{Epoch: wire.EpochID(epoch), Version: (*v)[epoch]})
	}
	return schedule
}

func (s *Settings) ruleVersionAt(epoch uint32) network.RuleVersion {
	return s.Smeshery.RuleVersions.Schedule().At(wire.EpochID(epoch))
}

func ruleVersionSchedule() upgradeSchedule {
	return upgradeSchedule{
		paths: []string{ruleVersionsPath}, unit: "epoch",
		lead:    1, // an ATX may be published one epoch early
		changes: func(s *Settings) []uint32 { return slices.Collect(maps.Keys(s.Smeshery.RuleVersions)) },
		rule: func(s *Settings, epoch uint32) string {
			return fmt.Sprintf("version %d of the rules", s.ruleVersionAt(epoch))
		},
		isReplaced: beginsWithRestart,
	}
}

// beginsWithRestart reports whether an epoch has a newer version than before because of a restart. A restart may switch
// with its first ATXs, whatever the time is, because its checkpoint replaces the history.
func beginsWithRestart(configured, saved *Settings, epoch uint32) bool {
	firstWithBallots := configured.Recovery.Layer / saved.Main.LayersPerEpoch
	if firstWithBallots == 0 {
		return false
	}
	restarted, switches := configured.Smeshery.RuleVersions[firstWithBallots-1]
	return switches && configured.ruleVersionAt(epoch) == restarted && saved.ruleVersionAt(epoch) < restarted
}

// refuseStrictFrom explains the setting that the schedule has replaced. A node that ignored it would leave its network.
func refuseStrictFrom(values map[string]any) error {
	section, _ := values["smeshery"].(map[string]any)
	epoch, isSet := section["strict-from"]
	if !isSet {
		return nil
	}
	return fmt.Errorf(`%w; replace it with "rule-versions": {"%v": 1}, or remove it if it is 0`, errStrictFrom, epoch)
}
