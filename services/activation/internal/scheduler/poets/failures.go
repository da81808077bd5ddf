package poets

import (
	"context"
	"errors"
	"fmt"
	"syscall"

	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/poet/poetclient"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/wire"
)

// failures are the identities whose last registration or request for a proof failed at a PoET.
type failures struct {
	// publish is the newest epoch that was reported.
	publish    wire.EpochID
	identities map[wire.NodeID]struct{}
	last       error
}

// Report notes the outcome of an identity's registration or request for a proof. It logs the first
// failure and each change of its class, because thousands of identities fail in the same way.
func (s *Server) Report(id wire.NodeID, publish wire.EpochID, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := &s.failures
	if f.identities == nil || publish > f.publish {
		*f = failures{publish: publish, identities: make(map[wire.NodeID]struct{})}
	}
	if err == nil {
		delete(f.identities, id)
		return
	}
	isFirst := len(f.identities) == 0
	f.identities[id] = struct{}{}
	if !isFirst && isOnlyTimeout(err) {
		return
	}
	if isFirst || isOnlyTimeout(f.last) || errclass.Of(err) != errclass.Of(f.last) {
		s.deps.Log.Warn("PoET request failed", "poet", s.name, "smesher", id, "err", telemetry.Shortened(err))
	}
	f.last = err
}

// isOnlyTimeout reports whether an error has no reason. An identity gets it while it waits for the request of another.
func isOnlyTimeout(err error) bool {
	return reasonOf(err) == noReply && errclass.Of(err) == errclass.Timeout
}

// Failing returns for how many identities the PoET fails, and the last reason.
func (s *Server) Failing() (identities int, reason string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.failures.identities), reasonOf(s.failures.last)
}

// Findings returns the PoETs that fail, and those that do not match their schedules.
func (all *Servers) Findings() (found []health.Finding) {
	for _, s := range all.list {
		s.mu.Lock()
		if f := &s.failures; len(f.identities) > 0 {
			found = append(found, health.Finding{
				Code: health.PoetFailing, Subject: s.name + ": " + reasonOf(f.last), Value: float64(len(f.identities)),
				Err: f.last,
			})
		}
		if s.mismatch != nil {
			subject := s.name + ": " + SettingOf(s.mismatch)
			found = append(found, health.Finding{Code: health.PoetMismatch, Subject: subject, Err: s.mismatch})
		}
		s.mu.Unlock()
	}
	return found
}

const noReply = "no reply in time"

// reasonOf returns one of a few texts: it becomes a label, so the server must not choose it.
func reasonOf(err error) string {
	for _, known := range []error{
		ErrPhaseShift, ErrDifficulty, ErrNotMember, ErrInvalidProof, rest.ErrTooManyMembers, poetclient.ErrRedirect,
	} {
		if errors.Is(err, known) {
			return known.Error()
		}
	}
	var status *poetclient.StatusError
	switch {
	case errors.Is(err, rest.ErrMalformed):
		return "invalid reply"
	case errors.As(err, &status):
		return fmt.Sprintf("HTTP status %d", status.Status)
	case errors.Is(err, syscall.ECONNREFUSED):
		return "connection refused"
	case errclass.Of(err).NamesCause():
		return "no connection"
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return noReply
	}
	return "request failed"
}
