package postworker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/post/postdata"
)

// probeTries is how many sectors must fail before a disk counts as dead. Single ones are repaired.
const probeTries = 3

// slowProbe is ten times what a busy hard disk needs for a sector.
const slowProbe = time.Second

// keepAwake is the interval of the probes of a guarded disk that has no work. It is shorter than the time after which
// any drive parks its heads, so that the probes cost no load cycles.
const keepAwake = 2 * time.Second

// usage is what the rest of the worker shares with the prober of a disk.
type usage struct {
	// hasWorked is set when a task has ended on the disk, or a copy has read it.
	hasWorked atomic.Bool
	// isGuarded is set while the node relies on the disk for giving up a copy elsewhere.
	isGuarded atomic.Bool
	// lastRead is the Unix time of the last probe that the drive has answered.
	lastRead atomic.Uint64
}

// prober notices that a disk has died, returned or was replaced, and has it scanned then. It does not wait for scans,
// which can be rare and slow. Of an idle disk it asks only what the kernel knows: regular reads would wear out a drive
// that parks its heads or spins down between them.
type prober struct {
	*disk
	jobs *running
	// progress and deviceState are from the last probe.
	progress    uint64
	deviceState string
	// mustRead is set until the drive has been read.
	mustRead bool
}

// run probes the disk until ctx ends.
func (p *prober) run(ctx context.Context, interval time.Duration) {
	hadOutage := false
	p.mustRead = true
	for pause := interval; actor.Sleep(ctx, actor.OnBeat(time.Now(), pause)) == nil; {
		began := time.Now()
		p.mu.Lock()
		wasSlow := !p.slowSince.IsZero()
		p.slowSince = cmp.Or(p.slowSince, began)
		lastScan := p.lastScan
		wasFailing := p.probeErr != nil
		p.mu.Unlock()

		pause = p.plan(interval, wasSlow || wasFailing || hadOutage)
		changed, err := p.probe(ctx, lastScan)
		isFailing := err != nil
		if hadOutage {
			postdata.ForgetSlow(p.Path) // sectors that were slow during an outage may be healthy
		}
		isDead := isFailing && !errors.Is(err, diskwatch.ErrHung) // a hang may be one very slow sector
		hadOutage = changed || isDead

		p.mu.Lock()
		p.probeErr = err
		if isFailing || time.Since(began) < slowProbe {
			p.slowSince = time.Time{}
		}
		p.mu.Unlock()
		if changed || wasFailing != isFailing {
			p.rescan(ctx)
		}
	}
}

// plan decides whether the next probe reads the drive, and returns the pause after it.
func (p *prober) plan(interval time.Duration, isSuspect bool) time.Duration {
	isBusy := p.hasBeenBusy()
	isGuarded := p.usage.isGuarded.Load()
	p.mustRead = p.mustRead || isBusy || isGuarded || isSuspect
	if isGuarded && !isBusy {
		return min(interval, keepAwake)
	}
	return interval
}

// hasBeenBusy reports whether the disk has had work since the last call. An open task is not enough, because it may
// wait for a GPU or for its turn.
func (p *prober) hasBeenBusy() bool {
	before := p.progress
	p.progress = p.jobs.progressOn(p.disk)
	return p.usage.hasWorked.Swap(false) || p.progress != before || diskwatch.HasCallOlderThan(p.Path, slowProbe)
}

// probe reports whether the disk differs from a scan. It fails if the disk hangs, or cannot be read. The kernel's cache
// answers for the secret.
func (p *prober) probe(ctx context.Context, last *scan) (changed bool, err error) {
	own, err := p.ownSecret(ctx)
	if errors.Is(err, diskwatch.ErrHung) {
		return false, err
	}
	if own != last.secretOnDisk {
		return true, nil
	}
	deviceState := hostos.DeviceState(last.status.Device)
	if p.mustRead || deviceState != p.deviceState {
		p.mustRead = false
		p.deviceState = deviceState
		if changed, err := p.readSector(ctx, last); changed || err != nil {
			return changed, err
		}
	}
	if own == "" { // such a disk is not written anyway
		return false, nil
	}
	err = p.withHangTimeout(ctx, func() error { return hostos.Writable(p.Path) })
	if errors.Is(err, diskwatch.ErrHung) {
		return false, err
	}
	isReadOnly := err != nil
	return isReadOnly != last.status.ReadOnly, nil
}

// readSector reads a sector of a random label file from the drive, or of the secret's file if there are no labels. It
// fails if probeTries reads fail.
func (d *disk) readSector(ctx context.Context, last *scan) (changed bool, err error) {
	for range probeTries {
		dir := postdata.At(d.Path)
		name := secretFile
		if len(last.readable) > 0 {
			f := last.readable[rand.IntN(len(last.readable))]
			dir = f.dir
			name = postdata.FileName(rand.Uint64N(f.files))
		} else if last.secretOnDisk == "" {
			return false, nil
		}
		_, err = diskwatch.Run(ctx, dir.String(), d.timeout, func(context.Context) (contract.None, error) {
			return contract.None{}, postdata.Probe(dir, name)
		})
		switch {
		case err == nil:
			d.usage.lastRead.Store(uint64(time.Now().Unix()))
			return false, nil
		case errors.Is(err, diskwatch.ErrHung):
			return false, err
		case errors.Is(err, fs.ErrNotExist), errors.Is(err, postdata.ErrRefused):
			return true, nil
		case errors.Is(err, fs.ErrPermission):
			return false, nil
		}
	}
	return false, fmt.Errorf("%s: the disk cannot be read: %w", d.Path, err)
}

// guardDisks marks the disks with some names as guarded, and all others as not guarded.
func (s *Service) guardDisks(names []string) {
	for _, d := range s.disks.list() {
		d.usage.isGuarded.Store(slices.Contains(names, contract.DiskName(d.offeredSecret())))
	}
}

var diskSlow = prometheus.NewDesc(prefix+"disk_slow_seconds",
	"How long every single-sector probe has been taking more than a second, by disk.", []string{"disk"}, nil)

// slowDisks has series only for the disks that are slow at present. Their announcements could not tell that, because
// those wait for a scan.
type slowDisks struct{ list func() []*disk }

// Describe implements prometheus.Collector.
func (slowDisks) Describe(out chan<- *prometheus.Desc) { out <- diskSlow }

// Collect implements prometheus.Collector.
func (m slowDisks) Collect(out chan<- prometheus.Metric) {
	for _, d := range m.list() {
		if lasted := d.slowFor(); lasted > slowProbe {
			name := truncate(d.at.String(), maxSubject)
			out <- prometheus.MustNewConstMetric(diskSlow, prometheus.GaugeValue, lasted.Seconds(), name)
		}
	}
}

const (
	// maxSubject is the limit for the subject of a problem.
	maxSubject = 256
	// crawlingAfter is for how long a disk may be slow, as it is while it spins up or retries a sector.
	crawlingAfter = 45 * time.Second
)

func (m slowDisks) findings() (found []health.Finding) {
	for _, d := range m.list() {
		if d.slowFor() > crawlingAfter {
			found = append(found, health.Finding{
				Code: health.DiskCrawling, Subject: truncate(d.at.String(), maxSubject),
			})
		}
	}
	return found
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
