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
	lanes := s.lanes()
	if err := s.listen(ctx, lanes); err != nil {
		return fmt.Errorf("post-worker: %w", err)
	}
	// Heartbeats continue until the last task has ended.
	heartbeats, background, ctx := actor.NewBackground(ctx)
	defer heartbeats.Stop()
	work, ctx := actor.NewGroup(ctx)
	heartbeats.Spawn(func() { s.heartbeat(background) })
	work.Spawn(func() { s.report(ctx, lanes) })
	for _, d := range s.disks {
		work.Spawn(func() { d.monitor(ctx, s.cfg.Scan) })
		work.Spawn(func() { s.watch(ctx, d, lanes) })
	}
	for _, l := range lanes {
		work.Spawn(func() {
			if l.kind == contract.PostInit || l.kind == contract.PostDelete {
				// These tasks wait until all disks are announced, because any of them may have the identity's data.
				s.awaitDisks(ctx)
			}
			s.runLane(ctx, background, l)
		})
	}
	s.awaitDisks(ctx)
	if ctx.Err() == nil {
		s.lifecycle.Advance(telemetry.Serving)
		s.deps.Log.Info("post-worker ready", "worker", s.worker.Name(), "disks", len(s.disks),
			"threads", s.cfg.Threads)
	}
	<-ctx.Done()
	s.lifecycle.Advance(telemetry.Draining)
	s.running.stopAll(errStopping)
	work.Join()
	heartbeats.Stop()
	drain, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	s.deps.Bus.Drain(drain)
	return nil
}
