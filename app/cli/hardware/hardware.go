package hardware

import (
	"runtime"
	"time"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/internal/post/randomx"
)

// InspectPow refuses a machine that cannot compute RandomX, and warns of one that computes it slowly.
func InspectPow(ui *terminal.UI, cfg randomx.Config) error {
	warnings, err := cfg.Inspect()
	ui.Warn(warnings)
	return err
}

// TestedPow returns a RandomX that is known to work on this machine. The caller must close it.
func TestedPow(ui *terminal.UI, cfg randomx.Config, idle time.Duration) (*randomx.Lazy, error) {
	if err := InspectPow(ui, cfg); err != nil {
		return nil, err
	}
	pow := randomx.NewLazy(cfg, idle)
	if err := pow.SelfTest(); err != nil {
		pow.Close()
		return nil, err
	}
	return pow, nil
}

// DefaultThreads is three quarters of the cores.
func DefaultThreads() int { return max(1, runtime.GOMAXPROCS(0)*3/4) }

// ProviderIDs validates the values of --provider.
func ProviderIDs(values []uint) (ids []uint32, _ error) {
	for _, id := range values {
		if id > uint(provider.CPU) {
			return nil, command.Usagef("--provider: %d is not a provider id", id)
		}
		ids = append(ids, uint32(id))
	}
	return ids, nil
}
