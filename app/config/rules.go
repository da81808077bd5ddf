package config

import (
	"fmt"
	"strconv"
	"strings"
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
	for _, s := range schedules() {
		last := s.lastFixed(&saved.Settings, reached)
		at, diverges := s.divergence(&c.Settings, &saved.Settings, last)
		if diverges && isRecorded(rules, s.paths[0]) {
			return fmt.Errorf("%s; schedule changes after %s %d",
				s.describeDivergence(&c.Settings, &saved.Settings, at, last), s.unit, last)
		}
	}
	return nil
}

// isRecorded reports whether Rules has a setting, even an empty one. A release that did not know the setting has
// recorded nothing to compare.
func isRecorded(rules, path string) bool {
	_, key, _ := strings.Cut(path, ".")
	return strings.Contains(rules, strconv.Quote(key))
}
