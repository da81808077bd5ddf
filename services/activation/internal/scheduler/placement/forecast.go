package placement

import (
	"context"
	"time"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// maxForecastSeconds bounds forecasts, because workers can report any speed.
const maxForecastSeconds = 1e9

// PhaseOf returns what all PoET registrations of an identity have in common, since they are one epoch apart: their Unix
// time in milliseconds, modulo the epoch.
func (p *Placer) PhaseOf(registration time.Time) int64 {
	return registration.UnixMilli() % p.cfg.Epoch.Milliseconds()
}

// initForecast estimates when an initialization of one worker would end.
type initForecast struct {
	now           time.Time
	epoch         time.Duration
	labelsPerUnit uint64
	// labelsPerSecond is the worker's share of the speed of all workers; 0 is unknown.
	labelsPerSecond float64
	running         []runningInit
	// readers counts the running tasks of all workers by the disk of their source.
	readers map[string]int
}

type runningInit struct {
	Worker       string
	Registration int64
	Units        uint32
	Done         uint64
	SourceDisk   string
}

func (p *Placer) loadInitForecast(ctx context.Context, worker string) (*initForecast, error) {
	const allPlaces = ""
	speed, err := read.InitSpeed(ctx, p.db, allPlaces)
	if err != nil {
		return nil, err
	}
	timeout := p.queue.WorkerTimeout().Milliseconds()
	running, err := store.Query[runningInit](ctx, p.db, statement("running_inits"), timeout).All()
	if err != nil {
		return nil, err
	}
	readers := make(map[string]int)
	var computing []runningInit
	for _, task := range running {
		if task.SourceDisk == "" {
			computing = append(computing, task)
		} else {
			readers[task.SourceDisk]++
		}
	}
	own, workers := splitByWorker(computing, worker)
	return &initForecast{
		now: p.cfg.Now(), epoch: p.cfg.Epoch, labelsPerUnit: p.cfg.LabelsPerUnit,
		labelsPerSecond: speed / float64(workers), running: own, readers: readers,
	}, nil
}

// splitByWorker returns the initializations of a worker, and among how many workers the GPUs are shared if it runs one.
func splitByWorker(running []runningInit, worker string) (own []runningInit, workers int) {
	sharing := map[string]bool{worker: true}
	for _, task := range running {
		sharing[task.Worker] = true
		if task.Worker == worker {
			own = append(own, task)
		}
	}
	return own, len(sharing)
}

func (f *initForecast) labelsLeft(units uint32, done uint64) float64 {
	return max(0, float64(units)*float64(f.labelsPerUnit)-float64(done))
}

// firstReachableRegistration returns the first registration before which some labels can be ready, if the running
// initializations of the worker that are at least as urgent go first.
func (f *initForecast) firstReachableRegistration(phase int64, labels float64) int64 {
	withoutOthers := f.registrationAfter(phase, labels)
	for _, other := range f.running {
		if other.Registration <= withoutOthers {
			labels += f.labelsLeft(other.Units, other.Done)
		}
	}
	return f.registrationAfter(phase, labels)
}

// registrationAfter returns the Unix time of the first registration of a phase once some labels are computed.
func (f *initForecast) registrationAfter(phase int64, labels float64) int64 {
	ready := f.now.UnixMilli()
	if f.labelsPerSecond > 0 {
		ready += int64(1000 * min(labels/f.labelsPerSecond, maxForecastSeconds))
	}
	epoch := f.epoch.Milliseconds()
	untilRegistration := ((phase-ready)%epoch + epoch) % epoch // Go's remainder can be negative
	return (ready + untilRegistration) / 1000
}
