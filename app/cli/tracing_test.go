package cli

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/tracing"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
)

// awaitTrace waits for one trace in which receivers have handled all these names.
func awaitTrace(t *testing.T, spans *tracetest.SpanRecorder, names ...string) {
	t.Helper()
	require.Eventually(t, func() bool {
		traces := make(map[trace.TraceID][]string)
		for _, span := range spans.Ended() {
			id := span.SpanContext().TraceID()
			isNew := slices.Contains(names, span.Name()) && !slices.Contains(traces[id], span.Name())
			if isNew && span.SpanKind() != trace.SpanKindClient {
				traces[id] = append(traces[id], span.Name())
			}
			if len(traces[id]) == len(names) {
				return true
			}
		}
		return false
	}, time.Minute, 200*time.Millisecond, "no trace has %v", names)
}

func TestTrace_GoesThroughARemoteWorkerAndBack(t *testing.T) {
	needs.Time(t)
	spans := tracetest.NewSpanRecorder()
	t.Cleanup(tracing.SetProvider(sdk.NewTracerProvider(sdk.WithSpanProcessor(spans))))
	dir, listener := place(t), porttest.Reserve(t)
	out, stop := start(t, "standalone", "--data-dir", dir, "--worker-listener", listener,
		"--layer-duration", "5m", "--phase-shift", "40m", "--poet-listener", porttest.Reserve(t),
		"--grpc-public-listener", "127.0.0.1:0", "--grpc-private-listener", "127.0.0.1:0", "--metrics-listener=")
	await(t, out, `API +public`)
	kubectl := inPod(t, dir)
	token := regexp.MustCompile(`--token[ =](\S+)`).FindStringSubmatch(kubectl(exitOK, "worker invite rack1"))[1]
	_, stopWorker := start(t, "run", "storage-worker", listener, "--token", token, "--data-dir", t.TempDir(),
		"--disk", "d1="+t.TempDir(), "--allow-system-disk", "--metrics-listener=", "--copy-listener=")
	require.Eventually(t, func() bool { return strings.Contains(kubectl(exitOK, "disk list"), "rack1:d1") },
		time.Minute, 200*time.Millisecond)

	kubectl(exitOK, "disk add rack1:d1 --dry-run")
	awaitTrace(t, spans, "smeshery.v1.ActionService/AddDisk", "AddDisk")

	kubectl(exitOK, "identity create --placement rack1")
	var listed string
	require.Eventually(t, func() bool {
		listed = kubectl(exitOK, "identity list --placement rack1 --json")
		return regexp.MustCompile(`"complete": *true`).MatchString(listed)
	}, 2*time.Minute, time.Second)
	kubectl(exitOK, "identity check-data "+regexp.MustCompile(`[\w-]+\.key`).FindString(listed))
	awaitTrace(t, spans, "smeshery.v1.ActionService/CheckData", "PostCheck", contract.FinishTask().Subject())
	stopWorker()
	require.Zero(t, stop(), out)
}
