package node

import (
	"log/slog"
	"os"
	"os/signal"
	"runtime"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/pkg/post"
)

// pow configures the RandomX that the services of a process share.
func (c *Config) pow() randomx.Config {
	cores := runtime.GOMAXPROCS(0)
	pow := randomx.Config{
		Key: []byte(post.PowKey), Mode: randomx.ModeFor(c.Network.Post.PowDifficulty),
		VMs: cores, InitCores: cores, LargePages: true,
	}
	if pow.Mode == randomx.Fast { // hours of k2pow at a higher priority than the scanning would leave the disks idle
		pow.Nice = cpu.ProvingNice
	}
	if c.Settings != nil {
		proving := &c.Settings.Smeshing.ProvingOpts
		pow.Solvers = proving.Threads
		pow.Mode = randomx.Fast
		if proving.RandomXMode == "light" {
			pow.Mode = randomx.Light
		}
		pow.Verifying = randomx.DatasetFor(randomx.Flags(c.Settings.Smeshing.VerifyingOpts.PowFlags))
	}
	return pow
}

// sharedPost returns what the services of a process share to make and verify PoST proofs.
func sharedPost(cfg *Config) (*randomx.Lazy, *postdata.Scheduler) {
	pow := cfg.pow()
	pow.Log = cfg.Log
	// Longer than the epochs of test networks: all their nodes would build RandomX's dataset at once, during hare.
	const idle = 3 * time.Minute
	return randomx.NewLazy(pow, idle), postdata.NewScheduler(pow.Solvers)
}

// PauseBySignals has SIGUSR1 pause the scheduler's proofs and SIGUSR2 resume them, until stop is called.
func PauseBySignals(scheduler *postdata.Scheduler, log *slog.Logger) (stop func()) {
	signals := make(chan os.Signal, 8)
	signal.Notify(signals, hostos.Pause, hostos.Resume)
	var listener actor.Group
	listener.Spawn(func() {
		for s := range signals {
			paused := s == hostos.Pause
			scheduler.SetPaused(paused)
			if paused {
				log.Warn("proving paused, also past deadlines; SIGUSR2 resumes it")
			} else {
				log.Info("proving resumed")
			}
		}
	})
	return func() {
		signal.Stop(signals)
		close(signals)
		listener.Join()
	}
}
