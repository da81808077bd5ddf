package postservice

import (
	"fmt"
	"net/http"
)

// Operator returns the operator API (spec 02 §14.7). /status describes the first directory, and /status/ID describes
// the identity with that ID in hex.
func (s *Service) Operator() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /status", s.serveStatus)
	mux.HandleFunc("GET /status/{id}", s.serveStatus)
	return mux
}

func (s *Service) serveStatus(w http.ResponseWriter, r *http.Request) {
	id, code := s.find(r.PathValue("id"))
	if id == nil {
		http.Error(w, "no available directory has this PoST data; see the log", code)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write([]byte(id.status())) // the client is gone
}

// find returns the identity with an ID in hex. Without an ID, it returns the identity of the first directory. The HTTP
// status applies only if the identity is nil.
func (s *Service) find(hex string) (*identity, int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if hex == "" {
		return s.identities[0], http.StatusServiceUnavailable
	}
	for _, id := range s.identities {
		if id != nil && id.meta.NodeID.String() == hex {
			return id, http.StatusOK
		}
	}
	return nil, http.StatusNotFound
}

func (id *identity) status() string {
	id.mu.Lock()
	defer id.mu.Unlock()
	switch a := id.attempt; {
	case a == nil:
		return `"Idle"`
	case a.result != nil:
		return `"DoneProving"`
	default:
		return fmt.Sprintf(`{"Proving":{"nonces":{"start":%d,"end":%d},"position":%d}}`,
			a.pass.Start, a.pass.End, a.pass.Scanned)
	}
}
