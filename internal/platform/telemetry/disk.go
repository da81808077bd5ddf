package telemetry

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// disks collects the free space of file systems.
type disks struct {
	paths                map[string]string
	written              []string
	free, size, readOnly *prometheus.Desc
}

// NewDisks returns a collector for the free space of the file systems of directories. The keys
// of paths are labels. Directories that do not exist or do not respond are omitted. For the labels in written,
// it also reports whether the directory can be written.
func NewDisks(paths map[string]string, written ...string) prometheus.Collector {
	desc := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc("smeshery_process_disk_"+name, help, []string{"directory"}, nil)
	}
	return &disks{
		paths: paths, written: written,
		free:     desc("free_bytes", "Space available to the process on a directory's filesystem."),
		size:     desc("size_bytes", "Size of a directory's filesystem."),
		readOnly: desc("read_only", "1 if a directory that the process needs to write to is not writable."),
	}
}

// Describe implements prometheus.Collector.
func (d *disks) Describe(ch chan<- *prometheus.Desc) {
	ch <- d.free
	ch <- d.size
	ch <- d.readOnly
}

// Collect implements prometheus.Collector.
func (d *disks) Collect(ch chan<- prometheus.Metric) {
	for _, name := range slices.Sorted(maps.Keys(d.paths)) {
		if d.paths[name] == "" {
			continue
		}
		s, err := spaceOf(d.paths[name])
		if err != nil {
			continue
		}
		ch <- prometheus.MustNewConstMetric(d.free, prometheus.GaugeValue, float64(s.free), name)
		ch <- prometheus.MustNewConstMetric(d.size, prometheus.GaugeValue, float64(s.size), name)
		readOnly := 0.0
		if s.readOnly && slices.Contains(d.written, name) {
			readOnly = 1
		}
		ch <- prometheus.MustNewConstMetric(d.readOnly, prometheus.GaugeValue, readOnly, name)
	}
}

// spaceTimeout is how long one disk may delay all metrics of the process.
const spaceTimeout = time.Second

type space struct {
	// free and size are in bytes.
	free, size uint64
	readOnly   bool
}

func spaceOf(dir string) (space, error) {
	return diskwatch.Run(context.Background(), dir, spaceTimeout, func(context.Context) (s space, err error) {
		defer diskwatch.Call(dir)()
		s.free, s.size, err = hostos.Space(dir)
		s.readOnly = hostos.Writable(dir) != nil
		return s, err
	})
}
