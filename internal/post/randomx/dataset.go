package randomx

import (
	"context"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

const (
	// datasetHashes is the number of light hashes that cost about as much as building the dataset.
	datasetHashes = 2000
	// lightRate is the number of hashes in a second that are not worth 2 GiB: they use a fifth of a core.
	lightRate = 10
	// reviewInterval is how often it is checked whether memory can be freed.
	reviewInterval = 5 * time.Second
	// cachePatience is the number of idle times for which an unused cache stays. It has an eighth of a dataset's size,
	// and filling it costs as much as 25 hashes: more than a small network needs in an epoch.
	cachePatience = 20
	// retryDelay is the pause after memory was short.
	retryDelay = 10 * time.Minute
)

// demand is a leaky bucket of hashes. It is full when the hashes beyond lightRate have cost as much as a dataset, and
// empty again 200 s after the last one. So no pattern of requests makes building cost more than hashing did.
type demand struct {
	hashes float64
	at     time.Time
}

func (d *demand) level(now time.Time) float64 {
	return max(d.hashes-now.Sub(d.at).Seconds()*lightRate, 0)
}

// add counts a hash, and reports whether the bucket is full.
func (d *demand) add(now time.Time) bool {
	d.hashes = min(d.level(now)+1, datasetHashes)
	d.at = now
	return d.hashes == datasetHashes
}

// over reports whether hashes arrive no faster than they leak. The last one may still be in the bucket.
func (d *demand) over(now time.Time) bool { return d.level(now) <= lightRate }

// build starts to build the dataset in the background, unless there is one. The caller holds l.mu.
func (l *Lazy) build() {
	begun := l.fast != nil || l.built != nil
	allowed := !l.closed && !time.Now().Before(l.retry)
	if begun || !allowed {
		return
	}
	ctx, abort := context.WithCancel(context.Background())
	l.built = make(chan struct{})
	l.abort = abort
	cfg := l.cfg
	began := time.Now()
	cfg.Mode = Fast
	var h *Hasher
	actor.Detach(func() (err error) {
		// Linux would grant the dataset, and kill the process while it is filled.
		if have := l.available(); have < fastMemory {
			return fmt.Errorf("%w a dataset: %d MiB are available, %d are required",
				ErrMemory, have>>20, fastMemory>>20)
		}
		h, err = l.open(ctx, cfg)
		return err
	}, func(err error) {
		defer abort()
		l.finish(h, err, time.Since(began))
	})
}

// finish stores the result of build, and wakes the callers that wait for the dataset.
func (l *Lazy) finish(h *Hasher, err error, took time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	defer close(l.built)
	l.fast = h
	l.built = nil
	switch {
	case l.closed:
		l.free()
	case err != nil:
		l.retry = time.Now().Add(retryDelay)
		l.cfg.Log.Warn("RandomX dataset not available; using the slower light mode", "err", err)
	default:
		l.cfg.Log.Info("RandomX dataset built", "took", took)
		l.scheduleReview()
	}
}

// scheduleReview calls free regularly while memory is in use. The caller holds l.mu.
func (l *Lazy) scheduleReview() {
	holdsNothing := l.light == nil && l.fast == nil
	neverExpires := l.idle == 0 || l.closed
	needsNoReview := holdsNothing || neverExpires
	if l.review != nil || needsNoReview {
		return
	}
	l.review = time.AfterFunc(min(l.idle, reviewInterval), func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.review = nil
		l.free()
		l.scheduleReview()
	})
}

// free closes the hashers that are no longer needed, after their running hashes. The caller holds l.mu.
func (l *Lazy) free() {
	neverExpires := l.idle == 0 && !l.closed
	if l.solvers > 0 || neverExpires {
		return
	}
	now := time.Now()
	if l.fast != nil {
		if reason := l.reasonToFree(now); reason != "" {
			l.fast.Close()
			l.fast = nil
			l.cfg.Log.Info("RandomX dataset freed", "reason", reason)
		}
	}
	lightIsSpare := l.closed || l.fast != nil || now.Sub(l.used) >= cachePatience*l.idle
	if l.light != nil && lightIsSpare {
		l.light.Close()
		l.light = nil
	}
}

// reasonToFree returns why the dataset is to be freed, or "".
func (l *Lazy) reasonToFree(now time.Time) string {
	switch {
	case l.closed:
		return "closed"
	case l.available() < lowMemory:
		l.retry = now.Add(retryDelay)
		return "memory is short"
	case l.cfg.Verifying == DatasetAlways, now.Sub(l.solved) < l.idle:
		return ""
	case l.cfg.Verifying == DatasetOnDemand && !l.demand.over(now):
		return ""
	}
	return "no demand"
}
