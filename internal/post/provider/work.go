package provider

import (
	"sync"

	"github.com/smeshery/smeshery/pkg/post"
)

// part is a range of labels of a call.
type part struct{ from, count uint64 }

// work is what remains of a call, and what was found.
type work struct {
	job post.LabelJob
	out []byte

	mu      sync.Mutex
	missing []part
	found   post.NonceSearch
}

func newWork(job post.LabelJob, out []byte) *work {
	w := &work{job: job, out: out, missing: []part{{count: uint64(len(out)) / post.LabelSize}}}
	if job.Difficulty != nil {
		w.found.Limit = *job.Difficulty
	}
	return w
}

func (w *work) remaining() uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.sum()
}

func (w *work) sum() (n uint64) {
	for _, p := range w.missing {
		n += p.count
	}
	return n
}

// take returns up to count labels that are missing.
func (w *work) take(count uint64) part {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.cut(count)
}

func (w *work) cut(count uint64) part {
	if len(w.missing) == 0 {
		return part{}
	}
	first := &w.missing[0]
	out := part{from: first.from, count: min(count, first.count)}
	first.from += out.count
	first.count -= out.count
	if first.count == 0 {
		w.missing = w.missing[1:]
	}
	return out
}

// share returns the next part for a device: half of what it could compute until all are done,
// so that they end at about the same time. A single device gets everything.
func (w *work) share(d *device, all []*device) part {
	w.mu.Lock()
	defer w.mu.Unlock()
	left := w.sum()
	if len(all) == 1 {
		return w.cut(left)
	}
	fraction := speedFraction(d, all)
	// The smallest part is smaller for a slow device, or all others would wait for it.
	least := uint64(float64(len(w.out)/post.LabelSize/64)*min(fraction*float64(len(all)), 1)) + 1
	return w.cut(max(uint64(float64(left)*fraction/2), least))
}

// worked stores the speed of a device that completed a part.
func (w *work) worked(d *device, speed float64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	d.speed = speed
	d.failures = 0
}

// do computes a part. After an error it is missing again.
func (w *work) do(e post.Engine, p part) error {
	job := w.job
	job.Start += p.from
	found, err := e.Labels(job, w.out[p.from*post.LabelSize:(p.from+p.count)*post.LabelSize])
	w.mu.Lock()
	defer w.mu.Unlock()
	if err != nil {
		w.missing = append(w.missing, p)
		return err
	}
	w.found.Merge(&found)
	return nil
}

// speedFraction returns a device's fraction of the speed of all. They count as equal until each has been measured.
func speedFraction(d *device, all []*device) float64 {
	var sum float64
	for _, other := range all {
		if other.speed == 0 {
			return 1 / float64(len(all))
		}
		sum += other.speed
	}
	return d.speed / sum
}
