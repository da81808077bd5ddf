package cli

import (
	"fmt"
	"log/slog"
	"time"

	"github.com/smeshery/smeshery/internal/post/randomx"
)

// warn prints what a check of the machine has found.
func (e *env) warn(warnings []string) {
	for _, text := range warnings {
		fmt.Fprintf(e.stderr, "warning: %s\n", text)
	}
}

// logWarnings is like warn, for a process with a log.
func logWarnings(log *slog.Logger, warnings []string) {
	for _, text := range warnings {
		log.Warn("machine check found a restriction", "detail", text)
	}
}

// inspectPow refuses a machine that cannot compute RandomX, and warns of one that computes it slowly.
func (e *env) inspectPow(cfg randomx.Config) error {
	warnings, err := cfg.Inspect()
	e.warn(warnings)
	return err
}

// testedPow returns a RandomX that is known to work on this machine. The caller must close it.
func (e *env) testedPow(cfg randomx.Config, idle time.Duration) (*randomx.Lazy, error) {
	if err := e.inspectPow(cfg); err != nil {
		return nil, err
	}
	pow := randomx.NewLazy(cfg, idle)
	if err := pow.SelfTest(); err != nil {
		pow.Close()
		return nil, err
	}
	return pow, nil
}
