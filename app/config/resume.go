package config

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/smeshery/smeshery/pkg/network"
)

const (
	coinbasePath   = "smeshing.smeshing-coinbase"
	standalonePath = "main.standalone"
)

// SaveNetwork returns a configuration file for Resume. It has the pinned and the scheduled
// settings, the coinbase, and the settings of kind Network that differ from the preset.
func (c *Config) SaveNetwork() ([]byte, error) {
	return c.file(func(l leaf) bool {
		kind := setting(l.path).Kind
		always := kind == Pinned || kind == Scheduled || l.path == coinbasePath || l.path == standalonePath
		return always || kind == Network && c.differsFromDefault(l)
	})
}

// Resume returns the configuration for a data directory that has a file of SaveNetwork, and whose
// history reaches at most to a time. It returns Problems for what would reinterpret that history.
// docs/design/services.md gives the reasons for the rules.
func (c *Config) Resume(file []byte, reached time.Time) (*Config, error) {
	saved, err := readSaved(file)
	if err != nil {
		return nil, err
	}
	if c.set["preset"] && c.Preset != saved.Preset {
		name := func(c *Config) string { return strconv.Quote(cmp.Or(c.Preset, network.MainnetName)) }
		return nil, Problems{{"preset", fmt.Sprintf(pinnedFormat, name(c), name(saved))}}
	}
	in := c.in
	in.Preset = cmp.Or(saved.Preset, network.MainnetName)
	resumed, _, err := read(in, table(), Presets())
	if err != nil {
		return nil, err
	}
	// The default directory depends on the preset.
	resumed.Main.DataFolder = c.Main.DataFolder
	resumed.set["main.data-folder"] = true
	resumed.Preset = saved.Preset
	merge := resumption{
		checker: checker{Config: resumed}, saved: saved, public: resumed.isPresetNetwork(&saved.Settings),
	}
	merge.pinned()
	if len(merge.found) > 0 {
		return nil, merge.found
	}
	merge.restoreUnpinned()
	merge.scheduled(reached)
	if len(merge.found) > 0 {
		return nil, merge.found
	}
	return resumed, resumed.complete()
}

// readSaved reads a file of SaveNetwork, without any defaults.
func readSaved(file []byte) (*Config, error) {
	v, err := parseIfAny(file, "")
	if err != nil {
		return nil, err
	}
	saved := &Config{set: make(map[string]bool)}
	if _, err := saved.apply(v.AllSettings()); err != nil {
		return nil, err
	}
	if saved.Main.LayerDuration <= 0 || saved.Main.LayersPerEpoch == 0 {
		return nil, errors.New("main.layer-duration and main.layers-per-epoch are missing")
	}
	return saved, nil
}

// resumption merges a configuration with what its data directory has saved.
type resumption struct {
	checker
	saved *Config
	// public: the preset is this very network, not just the base of a private one. A saved value
	// then never replaces the preset's, because the node would leave the network unnoticed.
	public bool
}

// restore takes the saved value of a setting, unless the configuration sets it.
func (r *resumption) restore(path string) {
	open := !r.set[path] || path == "genesis.genesis-time" && r.Genesis.Time.IsZero()
	if now, was := r.leaf(path), r.saved.leaf(path); open && now.String() != was.String() {
		now.value.Set(was.value)
	}
}

// pinned refuses each pinned setting that differs from its saved value. A private network first gets the saved values
// of the settings that are not given.
func (r *resumption) pinned() {
	for _, l := range r.leaves() {
		if setting(l.path).Kind != Pinned {
			continue
		}
		if !r.public {
			r.restore(l.path)
		}
		if was := r.saved.leaf(l.path); l.String() != was.String() {
			r.found = append(r.found, pinnedProblem(l, was, r.set[l.path]))
		}
	}
	startsStandalone := r.Main.Standalone || r.in.Standalone
	if startsStandalone && !r.saved.Main.Standalone {
		r.add(standalonePath, "the data directory belongs to a network with peers; "+
			"use smeshery run, or another --data-dir")
	}
	if now, was := r.genesis(), r.saved.genesis(); len(r.found) > 1 && now.ID() != was.ID() {
		r.found = nil // they all have this one cause
		r.add("--data-dir", "it belongs to the network %.40q of %s, not to %.40q of %s; use another directory",
			was.ExtraData, was.Time.Format(time.RFC3339), now.ExtraData, now.Time.Format(time.RFC3339))
	}
}

const pinnedFormat = "%s, but the data directory's network has %s; omit it, or use another --data-dir"

func pinnedProblem(now, was leaf, set bool) Problem {
	format := pinnedFormat
	if !set {
		format = "the preset has %s, but the history in the data directory was validated with %s; " +
			"set that value, or sync again in another --data-dir"
	}
	return Problem{now.path, fmt.Sprintf(format, now, was)}
}

// restoreUnpinned restores the coinbase, which may be the account of a generated wallet, and the parameters
// of a standalone network, which has no other definition than its data directory.
func (r *resumption) restoreUnpinned() {
	if r.Smeshing.Coinbase == "" {
		r.Smeshing.Coinbase = r.saved.Smeshing.Coinbase
		delete(r.sources, coinbasePath)
	}
	if !r.saved.Main.Standalone {
		return
	}
	for _, s := range table() {
		if s.Kind == Network && r.saved.set[s.Path] {
			r.restore(s.Path)
		}
	}
}
