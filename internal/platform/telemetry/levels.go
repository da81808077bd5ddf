package telemetry

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

// Modules are parts of a program with separate log levels: import paths of packages by the name
// of the module. A path includes the packages below it, except those in other modules.
type Modules map[string][]string

// allModules is the name for all packages.
const allModules = "*"

// Levels has the log levels of a process. The package that logs a record decides its level. It is
// safe for concurrent use.
type Levels struct {
	modules Modules
	// packages has the levels by import path, and under "" the level of all other packages.
	packages map[string]*slog.LevelVar
	setting  sync.Mutex
	least    atomic.Int64
	callers  sync.Map // uintptr to *slog.LevelVar
}

func newLevels(level slog.Level, modules Modules) *Levels {
	l := &Levels{modules: modules, packages: map[string]*slog.LevelVar{"": new(slog.LevelVar)}}
	for _, paths := range modules {
		for _, path := range paths {
			l.packages[path] = new(slog.LevelVar)
		}
	}
	l.set(level, slices.Collect(maps.Keys(l.packages)))
	return l
}

// LevelsOf returns the levels of a logger from NewLogger, or derived from one; nil for other
// loggers.
func LevelsOf(log *slog.Logger) *Levels {
	if h, ok := log.Handler().(*leveled); ok {
		return h.levels
	}
	return nil
}

// ParseLevel reads the level names of go-spacemesh (spec 09 §6.6); an empty one is info.
func ParseLevel(name string) (slog.Level, error) {
	switch strings.ToLower(name) {
	case "debug":
		return slog.LevelDebug, nil
	case "info", "":
		return slog.LevelInfo, nil
	case "warn":
		return slog.LevelWarn, nil
	case "error":
		return slog.LevelError, nil
	case "dpanic", "panic", "fatal":
		return slog.LevelError + 1, nil // disables all logs
	}
	return 0, fmt.Errorf("parse level: unrecognized level: %q", name)
}

// Set changes the level of a module, or of all packages with "*". The error for an unknown module
// lists the known ones.
func (l *Levels) Set(module, level string) error {
	to, err := ParseLevel(level)
	if err != nil {
		return err
	}
	if l == nil {
		return fmt.Errorf("cannot find logger %s; this process has none", module)
	}
	paths, ok := l.modules[module]
	switch {
	case module == allModules:
		paths = slices.Collect(maps.Keys(l.packages))
	case !ok:
		return fmt.Errorf("cannot find logger %s; there are *, %s",
			module, strings.Join(slices.Sorted(maps.Keys(l.modules)), ", "))
	}
	l.set(to, paths)
	return nil
}

// All returns the level of each module: the lowest of its packages.
func (l *Levels) All() map[string]slog.Level {
	if l == nil {
		return nil
	}
	out := make(map[string]slog.Level, len(l.modules))
	for module, paths := range l.modules {
		for i, path := range paths {
			if level := l.packages[path].Level(); i == 0 || level < out[module] {
				out[module] = level
			}
		}
	}
	return out
}

func (l *Levels) set(level slog.Level, paths []string) {
	l.setting.Lock()
	defer l.setting.Unlock()
	for _, path := range paths {
		l.packages[path].Set(level)
	}
	least := slog.Level(math.MaxInt)
	for _, v := range l.packages {
		least = min(least, v.Level())
	}
	l.least.Store(int64(least))
}

// of returns the level of the package of a program counter.
func (l *Levels) of(pc uintptr) slog.Level {
	if v, ok := l.callers.Load(pc); ok {
		return v.(*slog.LevelVar).Level()
	}
	frame, _ := runtime.CallersFrames([]uintptr{pc}).Next()
	v := l.packages[""]
	for path := packageOf(frame.Function); path != ""; path = path[:max(0, strings.LastIndexByte(path, '/'))] {
		if named, ok := l.packages[path]; ok {
			v = named
			break
		}
	}
	l.callers.Store(pc, v)
	return v.Level()
}

// packageOf returns the import path in the full name of a function.
func packageOf(function string) string {
	name := strings.LastIndexByte(function, '/') + 1
	if dot := strings.IndexByte(function[name:], '.'); dot >= 0 {
		return function[:name+dot]
	}
	return function
}

// leveled drops records below the level of their package, and warnings and errors that are repeated too often.
type leveled struct {
	slog.Handler
	levels  *Levels
	repeats *repeats
	recent  *recentLog
	// service is the value of the attribute KeyService.
	service string
}

// Enabled implements slog.Handler. The package is not known yet.
func (h *leveled) Enabled(_ context.Context, level slog.Level) bool {
	return level >= slog.Level(h.levels.least.Load())
}

// Handle implements slog.Handler.
func (h *leveled) Handle(ctx context.Context, r slog.Record) error {
	if r.Level >= slog.LevelWarn {
		write, suppressed := h.repeats.observe(h.service, &r)
		if !write {
			return nil
		}
		if suppressed > 0 {
			r = r.Clone()
			r.AddAttrs(slog.Int(keySuppressed, suppressed))
		}
	}
	if r.Level < h.levels.of(r.PC) {
		return nil
	}
	return h.Handler.Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (h *leveled) WithAttrs(attrs []slog.Attr) slog.Handler {
	derived := *h
	derived.Handler = h.Handler.WithAttrs(attrs)
	for _, a := range attrs {
		if a.Key == KeyService {
			derived.service = a.Value.String()
		}
	}
	return &derived
}

// WithGroup implements slog.Handler.
func (h *leveled) WithGroup(name string) slog.Handler {
	derived := *h
	derived.Handler = h.Handler.WithGroup(name)
	return &derived
}
