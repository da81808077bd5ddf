package config

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/wire"
)

// upgradeSchedule is a rule of the protocol that changes at certain layers or epochs.
type upgradeSchedule struct {
	// paths are its settings, those that apply first at the front.
	paths []string
	// unit is "layer" or "epoch".
	unit string
	// lead is by how many of these units the stored history can be ahead of the clock.
	lead uint32
	// changes returns the layers or epochs at which the rule may change.
	changes func(*Settings) []uint32
	// rule describes what applies in a layer or epoch.
	rule func(*Settings, uint32) string
	// isReplaced reports whether a rule may differ from the saved one although its time has passed; optional.
	isReplaced func(configured, saved *Settings, at uint32) bool
}

// schedules cover all settings of kind Scheduled.
func schedules() []upgradeSchedule {
	return []upgradeSchedule{
		{
			paths: []string{"main.atx-versions"}, unit: "epoch",
			changes: func(s *Settings) []uint32 { return slices.Collect(maps.Keys(s.Main.ATXVersions)) },
			rule: func(s *Settings, epoch uint32) string {
				p := s.protocol()
				return fmt.Sprintf("ATX version %d", p.ATXVersionAt(wire.EpochID(epoch)))
			},
		},
		{
			paths: []string{"tortoise.minimalactivesetweight"}, unit: "epoch",
			changes: func(s *Settings) (epochs []uint32) {
				for _, w := range s.Tortoise.MinimalActiveSetWeight {
					epochs = append(epochs, w.Epoch)
				}
				return epochs
			},
			rule: func(s *Settings, epoch uint32) string {
				p := s.protocol()
				return fmt.Sprintf("a minimum weight of %d", p.MinimalActiveSetWeight(wire.EpochID(epoch)))
			},
		},
		ruleVersionSchedule(),
		hareSchedule("hare3", func(s *Settings) *Hare { return &s.Hare3 }),
		hareSchedule("hare4", func(s *Settings) *Hare { return &s.Hare4 }),
	}
}

func hareSchedule(name string, section func(*Settings) *Hare) upgradeSchedule {
	var paths []string
	for _, key := range []string{"enable", "enable-layer", "committee", "committeeupgrade", "disable-layer"} {
		paths = append(paths, name+"."+key)
	}
	return upgradeSchedule{
		paths: paths, unit: "layer",
		changes: func(s *Settings) []uint32 {
			h := section(s)
			layers := []uint32{uint32(h.EnableLayer), uint32(h.DisableLayer)}
			if h.CommitteeUpgrade != nil {
				layers = append(layers, uint32(h.CommitteeUpgrade.Layer))
			}
			return layers
		},
		rule: func(s *Settings, layer uint32) string {
			p := section(s).params()
			l := wire.LayerID(layer)
			isOff := !p.Enable || l < p.EnableLayer || l >= p.DisableLayer
			if isOff {
				return "no " + name
			}
			return fmt.Sprintf("%s with a committee of %d", name, p.CommitteeFor(l))
		},
	}
}

// divergence returns the first layer or epoch, up to last, in which the configured rule differs from the saved one.
func (s *upgradeSchedule) divergence(configured, saved *Settings, last uint32) (at uint32, found bool) {
	changes := slices.Concat([]uint32{0}, s.changes(configured), s.changes(saved))
	for _, at := range slices.Sorted(slices.Values(changes)) {
		differs := at <= last && s.rule(configured, at) != s.rule(saved, at)
		isReplaced := s.isReplaced != nil && s.isReplaced(configured, saved, at)
		if differs && !isReplaced {
			return at, true
		}
	}
	return 0, false
}

// lastFixed returns the last layer or epoch whose rule a history may have used if it reaches to a time.
func (s *upgradeSchedule) lastFixed(settings *Settings, reached time.Time) uint32 {
	return settings.layerAndEpochAt(reached)[s.unit] + s.lead
}

// describeDivergence returns the text for a result of divergence.
func (s *upgradeSchedule) describeDivergence(configured, saved *Settings, at, last uint32) string {
	state := "has already passed"
	if at > last-s.lead {
		state = "may already have ATXs"
	}
	return fmt.Sprintf("%s %d %s with %s, and cannot change to %s", s.unit, at, state, s.rule(saved, at),
		s.rule(configured, at))
}

// layerAndEpochAt returns the layer and the epoch of a time, by the unit of an upgradeSchedule.
func (s *Settings) layerAndEpochAt(t time.Time) map[string]uint32 {
	layer := uint32(min(max(0, t.Sub(s.Genesis.Time))/s.Main.LayerDuration, 1<<32-1))
	return map[string]uint32{"layer": layer, "epoch": layer / s.Main.LayersPerEpoch}
}

// scheduled accepts upgrades after the time that the history has reached, and refuses changes
// before it.
func (r *resumption) scheduled(reached time.Time) {
	configured := &r.Settings
	saved := &r.saved.Settings
	for _, upgrade := range schedules() {
		last := upgrade.lastFixed(configured, reached)
		at, diverges := upgrade.divergence(configured, saved, last)
		// No preset knows the past of a private network. Restore only as much as that needs.
		for i := 0; diverges && !r.public && i < len(upgrade.paths); i++ {
			r.restore(upgrade.paths[i])
			at, diverges = upgrade.divergence(configured, saved, last)
		}
		i := slices.IndexFunc(upgrade.paths,
			func(p string) bool { return configured.leaf(p).String() != saved.leaf(p).String() })
		if i < 0 {
			continue
		}
		is := configured.leaf(upgrade.paths[i])
		was := saved.leaf(upgrade.paths[i])
		if !diverges {
			r.notes = append(r.notes, Problem{is.path, fmt.Sprintf("the schedule changes from %s to %s", was, is)})
			continue
		}
		r.add(is.path, "%s; the data directory has %s; schedule changes after %s %d, "+
			"or sync again in another --data-dir",
			upgrade.describeDivergence(configured, saved, at, last), was, upgrade.unit, last)
	}
}
