package postcmd

import (
	"cmp"
	"fmt"
	"log/slog"
	"net/url"
	"runtime"
	"time"

	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/hardware"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/powserver"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/pkg/post"
)

const pauseText = "\nSIGUSR1 pauses proving, SIGUSR2 resumes it."

func pinnedFlag(set *pflag.FlagSet, cores *cpu.Cores) {
	set.IntSliceVar((*[]int)(cores), "pinned-cores", nil,
		"`cores` to pin one thread each to, such as 0,1,2; replaces --threads")
}

// openPow sets the threads of cfg, their scheduler, and a RandomX for them, which the caller must close. With the
// address of a k2pow server, that RandomX only verifies.
func openPow(ui *terminal.UI, mode, server string, cfg *postdata.ProveConfig) (*randomx.Lazy, error) {
	modes := map[string]randomx.Mode{
		"fast": randomx.Fast, "light": randomx.Light, "auto": randomx.ModeFor(cfg.Params.PowDifficulty),
	}
	selected, ok := modes[mode]
	if !ok {
		return nil, command.Usagef("RandomX mode is %q, expected auto, light or fast", mode)
	}
	if server != "" {
		selected = randomx.Light
	}
	if err := cfg.Cores.Validate(); err != nil {
		return nil, command.Usagef("--pinned-cores: %w", err)
	}
	cfg.Threads = cmp.Or(len(cfg.Cores), max(cfg.Threads, 0), runtime.GOMAXPROCS(0))
	pow, err := hardware.TestedPow(ui, randomx.Config{
		Key: []byte(post.PowKey), Mode: selected, VMs: cfg.Threads, InitCores: runtime.GOMAXPROCS(0), LargePages: true,
		Pin: cfg.Cores.Pin, Nice: cfg.Nice, Log: ui.Logger(slog.LevelWarn),
	}, time.Minute)
	if err != nil {
		return nil, err
	}
	cfg.Solver = pow
	cfg.Pow = pow
	cfg.Scheduler = postdata.NewScheduler(cfg.Threads)
	return pow, nil
}

// remotePow has a server solve the proofs of work of cfg, unless its address is empty.
func remotePow(ui *terminal.UI, cfg *postdata.ProveConfig, address string, jobs int, backoff time.Duration) error {
	if address == "" {
		return nil
	}
	if at, err := url.Parse(address); err != nil || at.Host == "" {
		return command.Usagef("k2pow server is %q, expected an address such as http://10.0.0.5:3000", address)
	}
	unavailable := func(err error) { fmt.Fprintf(ui.Stderr, "k2pow server unavailable; retrying: %v\n", err) }
	cfg.Solver = nil
	cfg.Remote = &powserver.Client{
		URL: address, Backoff: max(backoff, time.Second/10), Unavailable: unavailable,
	}
	cfg.RemotePows = max(jobs, 1)
	return nil
}
