package postworker

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// requestBackoff is for requests to activation that must succeed.
var requestBackoff = actor.Backoff{Initial: 100 * time.Millisecond, Max: 5 * time.Second}

// errStopping stops tasks when the worker stops; they are requeued at once.
var errStopping = errors.New("worker is stopping")

// Run works until ctx ends; then tasks are stopped and requeued. It returns when all goroutines
// that it started have ended, except for those that hang on a disk.
func (s *Service) Run(ctx context.Context) error {
	defer s.lifecycle.Advance(telemetry.Stopped)
	if s.localPow != nil {
		defer s.localPow.Close()
	}
	s.lifecycle.Advance(telemetry.Recovering)
	s.checkDevices()
	// Heartbeats continue until the last task has ended.
	heartbeats, background, ctx := actor.NewBackground(ctx)
	defer heartbeats.Stop()
	work, ctx := actor.NewGroup(ctx)
	heartbeats.Spawn(func() { s.heartbeat(background) })
	defer work.Stop()
	if err := s.startDisks(ctx, work); err != nil {
		return fmt.Errorf("post-worker: %w", err)
	}
	work.Spawn(func() { s.follow(ctx) })
	for _, l := range s.lanes {
		work.Spawn(func() {
			if l.kind == contract.PostInit || l.kind == contract.PostDelete || l.kind == contract.PostRehearse {
				// These tasks wait until all disks are announced, because any of them may have the identity's data,
				// and each new one would have all others rehearse again.
				s.awaitDisks(ctx)
			}
			s.runLane(ctx, background, l)
		})
	}
	s.awaitDisks(ctx)
	if ctx.Err() == nil {
		s.lifecycle.Advance(telemetry.Serving)
		s.deps.Log.Info("post-worker ready", "worker", s.worker.Process(), "disks", len(s.disks.list()),
			"threads", s.cfg.Threads)
	}
	<-ctx.Done()
	s.lifecycle.Advance(telemetry.Draining)
	s.running.stopAll(errStopping)
	err := work.Wait()
	heartbeats.Stop()
	return err
}

// startDisks begins to watch the disks, to serve their labels, and to report the worker.
func (s *Service) startDisks(ctx context.Context, work *actor.Group) error {
	mounts := s.newMountWatcher(ctx, work)
	requests := newConfigurer(s, mounts)
	addresses, err := s.serveLabels(ctx, work)
	if err != nil {
		return err
	}
	for _, configured := range s.cfg.Disks {
		s.disks.add(s.newDisk(configured))
	}
	fromSettings := s.disks.list()
	mounts.update(ctx)
	for _, d := range fromSettings { // each search must know all other disks
		s.startWatching(ctx, work, d)
	}
	work.Spawn(func() { mounts.run(ctx) })
	work.Spawn(func() { requests.run(ctx) })
	work.Spawn(func() { s.report(ctx, addresses, requests) })
	return nil
}
