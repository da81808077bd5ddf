package bootstrap

import (
	"fmt"
	"net/http"
	"os"
	"path"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/services/bootstrap/internal/db"
)

// CheckpointName is the last element of the checkpoint's URL.
const CheckpointName = "checkpoint.json"

// requestBytes is what a request counts for the bandwidth of its address, including a short response.
const requestBytes = 8 << 10

// serve sends a document or the checkpoint, within the bandwidth of the client's address. The directories of a path
// only select the key, so that a proxy need not remove them. A response with an error has no body, because nodes read
// any body as a document (spec 08 §12.1).
func (s *Service) serve(plain http.ResponseWriter, r *http.Request) {
	from := connlimit.Client(r)
	if s.requests.Wait(r.Context(), from, requestBytes) != nil {
		return
	}
	w := &response{ResponseWriter: plain, status: http.StatusOK, sent: s.metrics.sent}
	w.wait = func(n int) error { return s.downloads.Wait(r.Context(), from, n) }
	name := path.Base(r.URL.Path)
	label := labelNone
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store") // a missing document may be published at any time
	d, exists := (*s.documents.Load())[name]
	if exists {
		w.Header().Set("Cache-Control", "public, max-age=3600")
	} else if r.URL.RawQuery == bootstrap.QueryMissed {
		d, exists = s.computedBeacon(name) // no cache may give it to the other nodes
	}
	lastOfPage, isHistory := bootstrap.ParseHistoryName(name)
	switch {
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		w.WriteHeader(http.StatusMethodNotAllowed)
	case exists:
		label = labels[d.Kind]
		s.serveDocument(w, r, d)
	case name == bootstrap.TrustedLayerName:
		label = labelTrusted
		s.serveTrustedLayer(w, r)
	case isHistory:
		label = labelHistory
		s.serveHistory(w, r, lastOfPage)
	case name == CheckpointName && s.cfg.CheckpointFile != "":
		label = labelCheckpoint
		s.serveCheckpoint(w, r)
	default:
		w.WriteHeader(http.StatusNotFound)
	}
	s.metrics.requests.WithLabelValues(label, strconv.Itoa(w.status)).Inc()
	var failure error
	if w.status >= http.StatusInternalServerError {
		failure = fmt.Errorf("HTTP status %d", w.status)
	}
	health.Of(s.deps.Log).Call(health.RequestsFailing, "The bootstrap server cannot send "+label, failure)
}

func (s *Service) computedBeacon(name string) (db.Document, bool) {
	for i := range s.computed {
		if d := s.computed[i].Load(); d != nil && bootstrap.Name(d.Epoch, d.Kind) == name {
			return *d, true
		}
	}
	return db.Document{}, false
}

func (s *Service) serveDocument(w *response, r *http.Request, d db.Document) {
	document := bootstrap.Writer{Epoch: d.Epoch, Kind: d.Kind, Beacon: d.Beacon, Key: s.keyFor(path.Dir(r.URL.Path))}
	w.Header().Set("Content-Length", strconv.Itoa(document.Length(d.IDs)))
	if r.Method == http.MethodHead {
		return
	}
	// After an error the body is shorter than its length, so that the connection is closed and the node retries.
	err := document.Write(w, db.ActiveSet(r.Context(), s.deps.DB, d))
	clientLeft := w.failed != nil || r.Context().Err() != nil
	if err != nil && !clientLeft {
		w.status = http.StatusInternalServerError
	}
}

func (s *Service) serveCheckpoint(w *response, r *http.Request) {
	f, err := os.Open(s.cfg.CheckpointFile)
	if err != nil {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	w.Header().Set("Cache-Control", "no-cache") // a later restart has another file
	http.ServeContent(w, r, CheckpointName, info.ModTime(), f)
}

// response limits and records what is sent.
type response struct {
	http.ResponseWriter
	status int
	sent   prometheus.Counter
	size   int
	wait   func(bytes int) error
	// failed is the error of the connection, which is no fault of the server.
	failed error
}

// WriteHeader implements http.ResponseWriter.
func (w *response) WriteHeader(status int) {
	w.status = status
	w.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (w *response) Write(b []byte) (n int, _ error) {
	w.size += len(b)
	if w.size > requestBytes {
		if w.failed = w.wait(len(b)); w.failed != nil {
			return 0, w.failed
		}
	}
	n, w.failed = w.ResponseWriter.Write(b)
	w.sent.Add(float64(n))
	return n, w.failed
}
