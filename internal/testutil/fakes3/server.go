package fakes3

import (
	"bytes"
	"encoding/xml"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

type server struct {
	mu sync.Mutex
	// objects are by their path, which is /BUCKET/KEY.
	objects map[string][]byte
	// parts are by the path of their object, and by their number.
	parts map[string]map[string][]byte
}

// New returns a server without objects.
func New() http.Handler {
	return &server{objects: make(map[string][]byte), parts: make(map[string]map[string][]byte)}
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	content, exists := s.objects[r.URL.Path]
	bucket, key, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	switch query := r.URL.Query(); {
	case query.Has("location"):
		_, _ = io.WriteString(w, "<LocationConstraint/>")
	case query.Has("list-type"):
		s.list(w, bucket, query.Get("prefix"), query.Get("delimiter"))
	case r.Method == http.MethodHead && key == "":
		w.WriteHeader(http.StatusOK)
	case query.Has("uploads"), query.Has("uploadId"):
		s.upload(w, r, body)
	case r.Method == http.MethodPut:
		s.objects[r.URL.Path] = body
	case r.Method == http.MethodDelete:
		delete(s.objects, r.URL.Path)
		w.WriteHeader(http.StatusNoContent)
	case exists:
		http.ServeContent(w, r, "", time.Now(), bytes.NewReader(content))
	default:
		w.WriteHeader(http.StatusNotFound)
		_, _ = io.WriteString(w, "<Error><Code>NoSuchKey</Code></Error>")
	}
}

// upload handles the three steps of a multipart upload, of which each object has at most one at a time.
func (s *server) upload(w http.ResponseWriter, r *http.Request, body []byte) {
	path := r.URL.Path
	switch {
	case r.URL.Query().Has("uploads"):
		s.parts[path] = make(map[string][]byte)
		_, _ = io.WriteString(w,
			"<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>")
	case r.Method == http.MethodPut:
		s.parts[path][r.URL.Query().Get("partNumber")] = body
		w.Header().Set("ETag", `"part"`)
	case r.Method == http.MethodPost:
		var content []byte
		for i := range len(s.parts[path]) {
			content = append(content, s.parts[path][strconv.Itoa(i+1)]...)
		}
		s.objects[path] = content
		_, _ = io.WriteString(w, "<CompleteMultipartUploadResult/>")
	}
}

func (s *server) list(w io.Writer, bucket, prefix, delimiter string) {
	type object struct{ Key string }
	type directory struct{ Prefix string }
	var result struct {
		XMLName        xml.Name `xml:"ListBucketResult"`
		Contents       []object
		CommonPrefixes []directory
	}
	for _, path := range slices.Sorted(maps.Keys(s.objects)) {
		rest, matches := strings.CutPrefix(path, "/"+bucket+"/"+prefix)
		if !matches {
			continue
		}
		if name, _, isNested := strings.Cut(rest, delimiter); isNested && delimiter != "" {
			result.CommonPrefixes = append(result.CommonPrefixes, directory{prefix + name + delimiter})
		} else {
			result.Contents = append(result.Contents, object{prefix + rest})
		}
	}
	result.CommonPrefixes = slices.Compact(result.CommonPrefixes)
	_ = xml.NewEncoder(w).Encode(&result)
}
