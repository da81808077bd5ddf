package config

import (
	"cmp"
	"log/slog"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// logging is the section with the log level of each go-spacemesh module and the log's
// format.
const logging = "logging"

// LogModules returns the names of the modules that have a log level.
func LogModules() (out []string) {
	for _, s := range table() {
		if name, ok := strings.CutPrefix(s.Path, logging+"."); ok && name != "log-encoder" {
			out = append(out, name)
		}
	}
	return out
}

// LogLevel is the level of a module.
type LogLevel struct{ Module, Level string }

// LogLevels returns the levels of modules that have their own, the least verbose first. Applied in this
// order, packages that belong to two modules get the more verbose level.
func (c *Config) LogLevels() (out []LogLevel) {
	for _, l := range c.section(logging) {
		if module := strings.TrimPrefix(l.path, logging+"."); module != "log-encoder" && !l.value.IsZero() {
			out = append(out, LogLevel{module, l.value.String()})
		}
	}
	slices.SortStableFunc(out, func(a, b LogLevel) int { return cmp.Compare(severity(b.Level), severity(a.Level)) })
	return out
}

func severity(level string) slog.Level {
	l, _ := telemetry.ParseLevel(level)
	return l
}
