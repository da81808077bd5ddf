package telemetry

import (
	"context"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// Disks watches the free space of file systems.
type Disks struct {
	paths                map[string]string
	written              []string
	free, size, readOnly *prometheus.Desc
}

// NewDisks returns a collector for the free space of the file systems of directories. The keys
// of paths are labels. Directories that do not exist or do not respond are omitted. For the labels in written,
// it also reports whether the directory can be written.
func NewDisks(paths map[string]string, written ...string) *Disks {
	desc := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc("smeshery_process_disk_"+name, help, []string{"directory"}, nil)
	}
	return &Disks{
		paths: paths, written: written,
		free:     desc("free_bytes", "Space available to the process on a directory's filesystem."),
		size:     desc("size_bytes", "Size of a directory's filesystem."),
		readOnly: desc("read_only", "1 if a directory that the process needs to write to is not writable."),
	}
}

// Describe implements prometheus.Collector.
func (d *Disks) Describe(ch chan<- *prometheus.Desc) {
	ch <- d.free
	ch <- d.size
	ch <- d.readOnly
}

// Collect implements prometheus.Collector.
func (d *Disks) Collect(ch chan<- prometheus.Metric) {
	for name, s := range d.read() {
		ch <- prometheus.MustNewConstMetric(d.free, prometheus.GaugeValue, float64(s.free), name)
		ch <- prometheus.MustNewConstMetric(d.size, prometheus.GaugeValue, float64(s.size), name)
		readOnly := 0.0
		if s.writeErr != nil {
			readOnly = 1
		}
		ch <- prometheus.MustNewConstMetric(d.readOnly, prometheus.GaugeValue, readOnly, name)
	}
}

// A disk is full below minFreeBytes, and low below minFreeShare.
const minFreeBytes, minFreeShare = 1 << 30, 0.1

// Findings returns the directories that are short of space, or cannot be written.
func (d *Disks) Findings() (found []health.Finding) {
	for name, s := range d.read() {
		if share := float64(s.free) / float64(s.size); s.free < minFreeBytes {
			found = append(found, health.Finding{Code: health.DiskFull, Subject: name, Value: float64(s.free)})
		} else if share < minFreeShare {
			found = append(found, health.Finding{Code: health.DiskLow, Subject: name, Value: share})
		}
		if s.writeErr != nil {
			found = append(found, health.Finding{Code: health.DiskReadOnly, Subject: name, Err: s.writeErr})
		}
	}
	return found
}

func (d *Disks) read() map[string]space {
	all := make(map[string]space)
	for name, path := range d.paths {
		if path == "" {
			continue
		}
		if s, err := spaceOf(path); err == nil {
			if !slices.Contains(d.written, name) {
				s.writeErr = nil
			}
			all[name] = s
		}
	}
	return all
}

// spaceTimeout is how long one disk may delay all metrics of the process.
const spaceTimeout = time.Second

type space struct {
	// free and size are in bytes.
	free, size uint64
	writeErr   error
}

func spaceOf(dir string) (space, error) {
	return diskwatch.Run(context.Background(), dir, spaceTimeout, func(context.Context) (s space, err error) {
		defer diskwatch.Call(dir)()
		s.free, s.size, err = hostos.Space(dir)
		s.writeErr = hostos.Writable(dir)
		return s, err
	})
}
