package commands

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// collector receives spans with OTLP.
type collector struct {
	mu sync.Mutex
	// handled has the names of the spans of receivers, by the id of their trace.
	handled map[string][]string
}

func (c *collector) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var request tracepb.TracesData
	body, err := io.ReadAll(r.Body)
	if err != nil || proto.Unmarshal(body, &request) != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, process := range request.ResourceSpans {
		for _, scope := range process.ScopeSpans {
			for _, span := range scope.Spans {
				if id := string(span.TraceId); span.Kind != tracepb.Span_SPAN_KIND_CLIENT {
					c.handled[id] = append(c.handled[id], span.Name)
				}
			}
		}
	}
}

// awaitTrace waits for one trace in which receivers have handled all these names.
func (c *collector) awaitTrace(t *testing.T, names ...string) {
	t.Helper()
	within(t, time.Minute).Await(fmt.Sprint("a trace has ", names), func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		for _, handled := range c.handled {
			isMissing := func(name string) bool { return !slices.Contains(handled, name) }
			if !slices.ContainsFunc(names, isMissing) {
				return true
			}
		}
		return false
	})
}

func TestTrace_GoesThroughARemoteWorkerAndBack(t *testing.T) {
	needs.Time(t)
	spans := &collector{handled: make(map[string][]string)}
	server := httptest.NewServer(spans)
	t.Cleanup(server.Close)
	t.Setenv("OTEL_EXPORTER_OTLP_ENDPOINT", server.URL)
	t.Setenv("OTEL_BSP_SCHEDULE_DELAY", "200")
	node, worker, _ := startFarm(t)
	kubectl := throughKubectl(t, node.Dir)

	kubectl(exitOK, "disk add rack1:d1 --dry-run")
	spans.awaitTrace(t, "smeshery.v1.ActionService/AddDisk", "AddDisk")

	kubectl(exitOK, "identity create --placement rack1")
	var listed string
	within(t, 2*time.Minute).Await("the data is complete", func() bool {
		listed = kubectl(exitOK, "identity list --placement rack1 --json")
		return regexp.MustCompile(`"complete": *true`).MatchString(listed)
	})
	kubectl(exitOK, "identity check-data "+regexp.MustCompile(`[\w-]+\.key`).FindString(listed))
	spans.awaitTrace(t, "smeshery.v1.ActionService/CheckData", "PostCheck", "Queue.Finish")
	worker.Kill()
	node.Interrupt()
}
