package diagnostics

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"runtime"
	"runtime/pprof"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bundle"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/platform/version"
)

// profileTime is the length of the CPU profile.
const profileTime = 5 * time.Second

// Process has the sources of a process's files. All exported fields are required.
type Process struct {
	Name     string
	Settings func() ([]byte, error)
	Metrics  prometheus.Gatherer
	Log      *slog.Logger

	// lastBundle is the last request that was claimed. All services of the process receive it, and one replies.
	lastBundle atomic.Uint64
}

type source struct {
	name  string
	write func(*Process, context.Context, io.Writer) error
}

// sources ends with the metrics, because their collectors take locks that a hung service may hold.
var sources = []source{
	{"version.txt", (*Process).writeVersion},
	{"settings.json", (*Process).writeSettings},
	{"log.txt", (*Process).writeLog},
	{"goroutine.pprof", profile("goroutine")},
	{"heap.pprof", profile("heap")},
	{"cpu.pprof", (*Process).writeCPUProfile},
	{"metrics.txt", (*Process).writeMetrics},
}

// files yields each file as soon as it is read. A file that has failed ends with its error.
func (p *Process) files(ctx context.Context, yield func(name string, content []byte)) {
	for _, s := range sources {
		var content bytes.Buffer
		if err := s.write(p, ctx, &content); err != nil {
			fmt.Fprintf(&content, "# failed: %v\n", err)
		}
		yield(s.name, bundle.Redact(s.name, content.Bytes()))
	}
}

func (*Process) writeVersion(_ context.Context, w io.Writer) error {
	build := version.Get()
	_, err := fmt.Fprintf(w, "smeshery %s\ncommit %s\n%s %s/%s, %d cores\n",
		build.Version, build.Commit, runtime.Version(), runtime.GOOS, runtime.GOARCH, runtime.NumCPU())
	return err
}

func (p *Process) writeSettings(_ context.Context, w io.Writer) error {
	settings, err := p.Settings()
	if err != nil {
		return err
	}
	_, err = w.Write(settings)
	return err
}

func (p *Process) writeLog(_ context.Context, w io.Writer) error {
	_, err := w.Write(telemetry.RecentLines(p.Log))
	return err
}

func profile(name string) func(*Process, context.Context, io.Writer) error {
	// The text formats of goroutines show the values of arguments, which may be parts of keys.
	const binaryFormat = 0
	return func(_ *Process, _ context.Context, w io.Writer) error {
		return pprof.Lookup(name).WriteTo(w, binaryFormat)
	}
}

func (*Process) writeCPUProfile(ctx context.Context, w io.Writer) error {
	if err := pprof.StartCPUProfile(w); err != nil {
		return err
	}
	defer pprof.StopCPUProfile()
	return actor.Sleep(ctx, profileTime)
}

func (p *Process) writeMetrics(_ context.Context, w io.Writer) error {
	families, gatherErr := p.Metrics.Gather() // after an error, the other metrics are valid
	for _, family := range families {
		if _, err := expfmt.MetricFamilyToText(w, family); err != nil {
			return errors.Join(gatherErr, err)
		}
	}
	return gatherErr
}
