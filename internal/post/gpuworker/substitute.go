package gpuworker

import (
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/post"
)

// slowFactor is how many times as long as the fastest other device a device may need for a range of its own size.
const slowFactor = 2.5

var errSlow = errors.New("the device is so slow that the others are waiting for it")

// compute returns the labels of a range. If its device fails or is slow, another one computes it: the client could
// only drop the whole server.
func (q *deviceQueue) compute(d *device, job post.LabelJob, count uint32) (labels []byte, err error) {
	for range q.devices {
		if labels, err = q.attempt(d, job, count); err == nil {
			break
		}
		if d, _ = q.fastestSubstitute(d, job.N); d == nil {
			break
		}
	}
	return labels, err
}

// fastestSubstitute returns the fastest other device that is prepared, and its seconds for a range; nil if there is
// none.
func (q *deviceQueue) fastestSubstitute(of *device, n uint64) (best *device, seconds float64) {
	var fastest float64
	for _, d := range q.devices {
		prepared, speed := d.state()
		eligible := d != of && prepared == n
		if eligible && speed > fastest {
			best = d
			fastest = speed
			seconds = max(float64(d.offer())/speed, rangeTime.Seconds())
		}
	}
	return best, seconds
}

// attempt waits for a device, and has it compute a range. It returns as soon as the device is dropped.
func (q *deviceQueue) attempt(d *device, job post.LabelJob, count uint32) ([]byte, error) {
	check := time.NewTicker(rangeTime / 5)
	defer check.Stop()
	// The range may have been sized for a faster device, so it counts as several of this device's own.
	ranges := max(float64(count)/float64(d.offer()), 1)
	done := make(chan error, 1)
	var labels []byte
	var began atomic.Pointer[time.Time]
	actor.Detach(func() (err error) {
		d.busy <- struct{}{} // here, so that the checks do not cost its place in the queue
		began.Store(new(time.Now()))
		if err = d.failure(); err == nil {
			labels, err = d.compute(job, count)
		}
		return err
	}, func(err error) {
		if err != nil && d.failure() == nil {
			_ = d.drop(err)
		}
		<-d.busy
		done <- err
	})
	for {
		select {
		case err := <-done:
			return labels, err
		case <-check.C:
			if at := began.Load(); at != nil {
				q.dropIfSlow(d, job.N, *at, ranges)
			}
			if err := d.failure(); err != nil {
				return nil, err
			}
		}
	}
}

// dropIfSlow drops a device that is late with some ranges, unless the whole server stalls.
func (q *deviceQueue) dropIfSlow(d *device, n uint64, began time.Time, ranges float64) {
	q.mu.Lock() // the last two must not drop each other
	defer q.mu.Unlock()
	_, seconds := q.fastestSubstitute(d, n)
	late := seconds > 0 && time.Since(began).Seconds() > slowFactor*seconds*ranges
	if !late || d.failure() != nil {
		return
	}
	due := began.Add(time.Duration(seconds * ranges * float64(time.Second)))
	anotherWorks := slices.ContainsFunc(q.devices, func(other *device) bool {
		return other != d && other.worksSince(due, n)
	})
	if anotherWorks {
		_ = d.drop(errSlow)
	}
}

// worksSince reports whether a prepared device has begun and completed a range since a time, or has been idle for a
// while: after a stall, the devices do not return at the same moment.
func (d *device) worksSince(t time.Time, n uint64) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	idle := len(d.busy) == 0 && time.Since(d.ended) >= rangeTime
	return d.n == n && (d.began.After(t) || idle)
}
