package fakes3

import (
	"bytes"
	"encoding/xml"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"
)

type server struct {
	mu sync.Mutex
	// objects are by their path, which is /BUCKET/KEY.
	objects map[string][]byte
}

// New returns a server without objects.
func New() http.Handler { return &server{objects: make(map[string][]byte)} }

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	content, exists := s.objects[r.URL.Path]
	switch query := r.URL.Query(); {
	case query.Has("location"):
		_, _ = io.WriteString(w, "<LocationConstraint/>")
	case query.Has("list-type"):
		s.list(w, r.URL.Path, query.Get("prefix"))
	case r.Method == http.MethodPut:
		s.objects[r.URL.Path] = body
	case r.Method == http.MethodDelete:
		delete(s.objects, r.URL.Path)
		w.WriteHeader(http.StatusNoContent)
	case exists:
		http.ServeContent(w, r, "", time.Now(), bytes.NewReader(content))
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}

func (s *server) list(w io.Writer, bucket, prefix string) {
	type object struct{ Key string }
	var result struct {
		XMLName  xml.Name `xml:"ListBucketResult"`
		Contents []object
	}
	for path := range s.objects {
		if key, ok := strings.CutPrefix(path, bucket); ok && strings.HasPrefix(key, prefix) {
			result.Contents = append(result.Contents, object{key})
		}
	}
	_ = xml.NewEncoder(w).Encode(&result)
}
