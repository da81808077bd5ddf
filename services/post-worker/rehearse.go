package postworker

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
)

// errUrgentWork ends a rehearsal, which would delay that work and measure it.
var errUrgentWork = errors.New("a proof needs the machine")

// rehearse measures a disk and the cores. It returns an empty cost if urgent work interrupts it, or if it fails:
// probes and samples report the faults of a disk.
func (s *Service) rehearse(ctx context.Context, j *job) *contract.ProofCost {
	watcher, ctx := actor.NewGroup(ctx)
	defer watcher.Stop()
	watcher.Go(func() error {
		for !s.running.hasUrgentWork() {
			if err := actor.Sleep(ctx, 100*time.Millisecond); err != nil {
				return err
			}
		}
		return errUrgentWork
	})
	rates, err := s.measure(ctx, j)
	if err != nil {
		if ctx.Err() == nil {
			s.deps.Log.Warn("read benchmark failed", "dir", j.disk.Path, "err", err)
		}
		return new(contract.ProofCost)
	}
	return new(costOf(&postdata.Cost{Nonces: s.cfg.Nonces, Rates: rates}))
}

// measure reads the disk's data and hashes for a short time, and returns the rates.
func (s *Service) measure(ctx context.Context, j *job) (postdata.Rates, error) {
	// A minute on mainnet, and less where epochs are short.
	epoch := s.cfg.Network.LayerDuration * time.Duration(s.cfg.Network.LayersPerEpoch)
	length := min(max(epoch/10_000, 300*time.Millisecond), time.Minute)
	rehearsal := postdata.Rehearsal{
		Dirs: j.disk.dirs(), Reading: length * 2 / 3, Hashing: length / 3, HashingTTL: max(epoch/2, time.Hour),
	}
	if len(rehearsal.Dirs) == 0 { // the data is linked from elsewhere, or newer than the last scan
		dir, err := j.disk.dirOf(ctx, j.task.Node, j.task.Dir)
		if err != nil {
			return postdata.Rates{}, err
		}
		rehearsal.Dirs = append(rehearsal.Dirs, dir)
	}
	cfg := postdata.ProveConfig{Params: s.params, Nice: s.nice(cpu.ProvingNice), Scheduler: s.deps.Scheduler}
	if s.cfg.delegates() || s.cfg.RemoteK2Pow == "" {
		cfg.Solver = s.pow
		cfg.Pow = s.pow
	}
	return diskwatch.Run(ctx, j.disk.Path, s.cfg.DiskTimeout, func(ctx context.Context) (postdata.Rates, error) {
		return postdata.Rehearse(ctx, rehearsal, cfg)
	})
}

// dirs returns the complete data on the disk. It is sorted, so that each rehearsal reads at the same places.
func (d *disk) dirs() (dirs []postdata.Dir) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, f := range d.lastScan.readable {
		if f.flaw == nil && !d.outdated[f.node] {
			dirs = append(dirs, f.dir)
		}
	}
	slices.SortFunc(dirs, func(a, b postdata.Dir) int { return strings.Compare(a.String(), b.String()) })
	return dirs
}
