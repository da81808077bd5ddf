package postworker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/post/postdata"
)

// probeTries is how many sectors must fail before a disk counts as dead. Single ones are repaired.
const probeTries = 3

// slowProbe is ten times what a busy hard disk needs for a sector.
const slowProbe = time.Second

// monitor probes the disk until ctx ends, and has it scanned when it dies, returns or is replaced. A probe costs one
// seek. It does not wait for scans, which can be rare and slow.
func (d *disk) monitor(ctx context.Context, interval time.Duration) {
	hadOutage := false
	for actor.Sleep(ctx, actor.OnBeat(time.Now(), interval)) == nil {
		began := time.Now()
		d.mu.Lock()
		d.slowSince = cmp.Or(d.slowSince, began)
		lastScan := d.lastScan
		wasFailing := d.probeErr != nil
		d.mu.Unlock()

		changed, err := d.probe(ctx, lastScan)
		isFailing := err != nil
		if hadOutage {
			postdata.ForgetSlow(d.Path) // sectors that were slow during an outage may be healthy
		}
		isDead := isFailing && !errors.Is(err, diskwatch.ErrHung) // a hang may be one very slow sector
		hadOutage = changed || isDead

		d.mu.Lock()
		d.probeErr = err
		if isFailing || time.Since(began) < slowProbe {
			d.slowSince = time.Time{}
		}
		d.mu.Unlock()
		if changed || wasFailing != isFailing {
			d.rescan(ctx)
		}
	}
}

// probe reports whether the disk differs from a scan. It reads the secret, and a sector of a random label file, or of
// the secret's file if there are no labels. It fails if the disk hangs, or if probeTries reads fail.
func (d *disk) probe(ctx context.Context, last *scan) (changed bool, err error) {
	own, err := d.ownSecret(ctx)
	if errors.Is(err, diskwatch.ErrHung) {
		return false, err
	}
	if own != last.secretOnDisk {
		return true, nil
	}
	for range probeTries {
		dir := postdata.At(d.Path)
		name := secretFile
		if len(last.readable) > 0 {
			f := last.readable[rand.IntN(len(last.readable))]
			dir = f.dir
			name = postdata.FileName(rand.Uint64N(f.files))
		} else if own == "" {
			return false, nil
		}
		_, err = diskwatch.Run(ctx, dir.String(), d.timeout, func(context.Context) (contract.None, error) {
			return contract.None{}, postdata.Probe(dir, name)
		})
		switch {
		case err == nil, errors.Is(err, diskwatch.ErrHung):
			return false, err
		case errors.Is(err, fs.ErrNotExist), errors.Is(err, postdata.ErrRefused):
			return true, nil
		case errors.Is(err, fs.ErrPermission):
			return false, nil
		}
	}
	return false, fmt.Errorf("%s: the disk cannot be read: %w", d.Path, err)
}

var diskSlow = prometheus.NewDesc(prefix+"disk_slow_seconds",
	"For how long each probe of one sector has taken more than a second, by disk.", []string{"disk"}, nil)

// slowDisks has series only for the disks that are slow at present. Their announcements could not tell that, because
// those wait for a scan.
type slowDisks struct{ list func() []*disk }

// Describe implements prometheus.Collector.
func (slowDisks) Describe(out chan<- *prometheus.Desc) { out <- diskSlow }

// Collect implements prometheus.Collector.
func (m slowDisks) Collect(out chan<- prometheus.Metric) {
	for _, d := range m.list() {
		if lasted := d.slowFor(); lasted > slowProbe {
			const maxSubject = 256 // of a problem
			name := truncate(d.at.String(), maxSubject)
			out <- prometheus.MustNewConstMetric(diskSlow, prometheus.GaugeValue, lasted.Seconds(), name)
		}
	}
}

// slowFor is 0 for a disk that has failed, which is reported with its error.
func (d *disk) slowFor() time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.slowSince.IsZero() || d.probeErr != nil {
		return 0
	}
	return time.Since(d.slowSince)
}
