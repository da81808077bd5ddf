package postservice

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// reportInterval is how often an identity without a key is reported at most, however often its
// post-service connects.
const reportInterval = time.Hour

// errNoKey refuses a post-service. It connects again, and is accepted once the key is added.
var errNoKey = errors.New("the node has no key for this identity")

// unknown are identities whose key no running activation has.
type unknown struct {
	mu sync.Mutex
	// refused has at most maxRefused. Their rows remain for refusedTTL, so that operators can list them.
	refused map[wire.NodeID]refusal
	// reported has the times of reports; it is cleared at maxReported.
	reported map[wire.NodeID]time.Time
}

type refusal struct {
	registration *tasks.Connection
	at           time.Time
}

const (
	maxReported = 16_384
	maxRefused  = 256
	refusedTTL  = time.Minute
)

// add reports whether there is room for a refusal.
func (u *unknown) add(r refusal) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	if _, ok := u.refused[r.registration.Data.Node]; !ok && len(u.refused) >= maxRefused {
		return false
	}
	u.refused[r.registration.Data.Node] = r
	return true
}

// expire removes and returns the old refusals, and returns the identities of the others.
func (u *unknown) expire(now time.Time) (old []*tasks.Connection, recent []wire.NodeID) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for id, r := range u.refused {
		if now.Sub(r.at) < refusedTTL {
			recent = append(recent, id)
			continue
		}
		old = append(old, r.registration)
		delete(u.refused, id)
	}
	return old, recent
}

// shouldReport reports whether an identity is to be reported now.
func (u *unknown) shouldReport(id wire.NodeID, now time.Time) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	if at, ok := u.reported[id]; ok && now.Sub(at) < reportInterval {
		return false
	}
	if len(u.reported) >= maxReported {
		clear(u.reported)
	}
	u.reported[id] = now
	return true
}

// requireKey reports a post-service whose identity has no key, and fails with errNoKey.
func (s *Server) requireKey(ctx context.Context, registration *tasks.Connection) error {
	data := &registration.Data
	if s.deps.Unknown == nil {
		return nil
	}
	found, err := s.deps.Unknown(ctx, []wire.NodeID{data.Node})
	if err != nil {
		return fmt.Errorf("the node cannot register post services now: %w", err)
	}
	if len(found) == 0 {
		return nil
	}
	if s.unknown.shouldReport(data.Node, time.Now()) {
		s.deps.Log.Warn("post-service refused for an identity without a key; add the key file to the node's identities",
			"smesher", data.Node, "units", data.Units)
		if s.deps.ReportUnknown != nil {
			s.deps.ReportUnknown(ctx, data.Node, data.Units)
		}
	}
	// A refused post-service gets a row for a while, so that operators can list it.
	if hasRoom := s.unknown.add(refusal{registration, time.Now()}); hasRoom {
		if _, err := s.deps.Queue.Connect(ctx, registration); err != nil {
			s.deps.Log.Debug("listing a refused post-service failed", "err", err)
		}
	}
	return errNoKey
}

// countUnknown deletes the rows of old refusals, and updates the metric of post-services without a key. Connected
// post-services count, too, because a key may be removed at any time.
func (s *Server) countUnknown(ctx context.Context, connected []wire.NodeID) {
	if s.deps.Unknown == nil {
		return
	}
	old, recent := s.unknown.expire(time.Now())
	for _, registration := range old {
		s.unregister(ctx, registration)
	}
	found, err := s.deps.Unknown(ctx, slices.Concat(connected, recent))
	if err != nil {
		s.deps.Log.Debug("counting post-services without keys failed", "err", err)
		return
	}
	s.metrics.unknown.Set(float64(len(found)))
	health.Of(s.deps.Log).Set(len(found) > 0, health.Finding{
		Code: health.PostDataWithoutKey, Value: float64(len(found)),
		Subject: "{count} {post-service is|post-services are} refused for identities whose keys are not on this node",
	})
}
