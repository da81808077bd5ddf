package postworker

import (
	"context"
	"errors"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

var errNotConnected = bus.Errorf(bus.Unavailable, "not connected yet")

var followBackoff = actor.Backoff{Initial: 100 * time.Millisecond, Max: 2 * time.Second}

// follow acts on the queue's notices until ctx ends, and connects again whenever they stop.
func (s *Service) follow(ctx context.Context) {
	failures := 0
	receive := func(notice contract.WorkerNotice) {
		failures = 0
		if s.followErr.Swap(nil) != nil {
			s.deps.Log.Info("connected to the node")
		}
		s.actOn(&notice)
	}
	for {
		err := s.deps.Queue.Follow(ctx, s.worker, receive)
		if ctx.Err() != nil {
			return
		}
		s.logIfNew(err)
		s.followErr.Store(&err)
		failures++
		_ = followBackoff.Sleep(ctx, failures) // Follow checks ctx
	}
}

func (s *Service) actOn(notice *contract.WorkerNotice) {
	s.hasNews.Store(true)
	s.wakeLanesOf(notice.Work)
	if notice.DiskRequested {
		s.reportNow.Notify()
	}
	for _, solution := range notice.Solutions {
		s.delegates.deliver(solution)
	}
}

// connectionErr returns why the worker gets no notices; nil if it does.
func (s *Service) connectionErr() error {
	if err := s.followErr.Load(); err != nil {
		return *err
	}
	return nil
}

// isRefusal reports whether an error means that the node does not accept this process.
func isRefusal(err error) bool {
	return errors.Is(err, bus.Forbidden) || errors.Is(err, bus.OtherProtocol)
}

// logIfNew logs the beginning of an outage, and a refusal, which does not pass by itself.
func (s *Service) logIfNew(err error) {
	last := s.connectionErr()
	wasRefused := isRefusal(last)
	switch isRefused := isRefusal(err); {
	case isRefused && !wasRefused:
		s.deps.Log.Error("the node refuses this process", telemetry.KeyErr, err)
	case last == nil, errors.Is(last, errNotConnected), wasRefused && !isRefused:
		s.deps.Log.Warn("not connected to the node; retrying", telemetry.KeyErr, err)
	}
}
