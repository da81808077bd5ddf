package config

import (
	"fmt"
	"time"
)

// Rules returns the pinned and the scheduled settings, as a database records them.
func (c *Config) Rules() string {
	file, _ := c.file(func(l leaf) bool { // settings can always be encoded
		return setting(l.path).Kind == Pinned || setting(l.path).Kind == Scheduled
	})
	return string(file)
}

// CheckRules fails if the settings would reinterpret a history that reaches to a time, and was validated with some
// Rules. Unlike Resume it restores nothing, because a process without the database must have the same settings.
func (c *Config) CheckRules(rules string, reached time.Time) error {
	saved, err := readSaved([]byte(rules))
	if err != nil {
		return err
	}
	for _, l := range c.leaves() {
		was := saved.leaf(l.path)
		isPinnedRule := setting(l.path).Kind == Pinned && l.path != "preset"
		if isPinnedRule && l.String() != was.String() {
			return fmt.Errorf("%s is %s, but the history was validated with %s; set that value", l.path, l, was)
		}
	}
	last := saved.layerAndEpochAt(reached)
	for _, s := range schedules() {
		if at, diverges := s.divergence(&c.Settings, &saved.Settings, last[s.unit]); diverges {
			return fmt.Errorf("%[1]s %[2]d has already passed with %[3]s, and cannot change to %[4]s; schedule "+
				"changes after %[1]s %[5]d", s.unit, at, s.rule(&saved.Settings, at), s.rule(&c.Settings, at),
				last[s.unit])
		}
	}
	return nil
}
