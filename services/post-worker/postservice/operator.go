package postservice

import (
	"fmt"
	"net/http"
)

// Operator returns the operator API (spec 02 §14.7): /status is that of the first directory,
// /status/ID that of an identity, in hex.
func (s *Service) Operator() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /status", s.identities[0].serveStatus)
	for _, id := range s.identities {
		mux.HandleFunc("GET /status/"+id.meta.NodeID.String(), id.serveStatus)
	}
	return mux
}

func (id *identity) serveStatus(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write([]byte(id.status())) // the client is gone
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
