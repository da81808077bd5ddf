package workerport

import (
	"net/http"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/version"
	"github.com/smeshery/smeshery/internal/post/enrollment"
)

const (
	// refusalInterval is the least time between two reports of a worker's protocol.
	refusalInterval = 5 * time.Second
	// refusalWindow is how long a worker counts as refused. It repeats its requests every few seconds.
	refusalWindow = 30 * time.Second
)

// errStrangersProtocol does not name the node's release, because unknown clients get it.
var errStrangersProtocol = bus.Errorf(bus.OtherProtocol,
	"the node and this worker use different internal protocols; run the same Smeshery release on both")

// refuseProtocol handles all paths that this protocol does not have. The code is Forbidden, because the workers of
// release 0.4.0 log only that as a refusal.
func (s *Server) refuseProtocol(w http.ResponseWriter, r *http.Request) {
	theirs := protocolIn(r.URL.Path)
	if theirs == version.Protocol() {
		turnAway(w, bus.Errorf(bus.BadRequest, "unknown request %.10s %.80q", r.Method, r.URL.Path))
		return
	}
	reason := errStrangersProtocol
	worker, err := s.admit(r)
	if err == nil && worker.rate.Wait(r.Context()) == nil {
		reason = bus.ProtocolError(theirs, "the worker", "the node")
		worker.refusedAt.Store(new(time.Now()))
		worker.refusals.Do(func() { s.cfg.Refused(worker.Name(), reason) })
	}
	w.Header().Set("Connection", "close") // during an upgrade, another replica may have the worker's protocol
	w.Header().Set(codeHeader, string(bus.Forbidden))
	http.Error(w, reason.Text, http.StatusNotFound)
}

// protocolIn returns the protocol that a path names; empty if it names none.
func protocolIn(path string) string {
	rest, found := strings.CutPrefix(path, pathProtocol)
	if !found {
		return ""
	}
	protocol, _, _ := strings.Cut(rest, "/")
	return protocol
}

// HasOtherProtocol reports whether a worker was just refused for its protocol.
func (s *Server) HasOtherProtocol(worker enrollment.Worker) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	known := s.sessions[worker]
	if known == nil {
		return false
	}
	at := known.refusedAt.Load()
	return at != nil && time.Since(*at) < refusalWindow
}
