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
	// changes returns the layers or epochs at which the rule may change.
	changes func(*Settings) []uint32
	// rule describes what applies in a layer or epoch.
	rule func(*Settings, uint32) string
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
				return fmt.Sprintf("a minimal weight of %d", p.MinimalActiveSetWeight(wire.EpochID(epoch)))
			},
		},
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

// divergence returns the first layer or epoch, up to last, in which two settings have different
// rules.
func (s *upgradeSchedule) divergence(a, b *Settings, last uint32) (at uint32, found bool) {
	for _, at := range slices.Sorted(slices.Values(slices.Concat([]uint32{0}, s.changes(a), s.changes(b)))) {
		if at <= last && s.rule(a, at) != s.rule(b, at) {
			return at, true
		}
	}
	return 0, false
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
	passed := r.layerAndEpochAt(reached)
	for _, upgrade := range schedules() {
		at, diverges := upgrade.divergence(configured, saved, passed[upgrade.unit])
		// No preset knows the past of a private network. Restore only as much as that needs.
		for i := 0; diverges && !r.public && i < len(upgrade.paths); i++ {
			r.restore(upgrade.paths[i])
			at, diverges = upgrade.divergence(configured, saved, passed[upgrade.unit])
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
		r.add(is.path, "%[1]s %[2]d has already passed with %[3]s, and cannot change to %[4]s; the data directory "+
			"has %[5]s; schedule changes after %[1]s %[6]d, or sync again in another --data-dir",
			upgrade.unit, at, upgrade.rule(saved, at), upgrade.rule(configured, at), was, passed[upgrade.unit])
	}
}
