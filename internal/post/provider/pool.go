package provider

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/opencl"
	"github.com/smeshery/smeshery/pkg/post"
)

// Options select providers.
type Options struct {
	// IDs are the OpenCL devices. Without any, or with only CPU, the cores compute all labels.
	IDs []uint32
	// Threads is how many cores are used, and Nice the level by which their priority is
	// lowered (see cpu.Nice).
	Threads, Nice int
	// Failed, if set, is called with the error of a device that is not used until a delay has
	// passed. It must not block, and may be called by several goroutines.
	Failed func(err error, retry time.Duration)
}

// Backoff of failed devices.
const (
	firstRetry = 10 * time.Second
	lastRetry  = 10 * time.Minute
)

// coresStep is the number of labels that a core computes before failed devices are tried again.
const coresStep = 1024

// Pool is a post.Engine of one or more providers. It may be used by several goroutines, which
// wait for each other.
type Pool struct {
	mu      sync.Mutex
	devices []*device
	cores   post.Engine
	step    uint64 // labels of the cores at a time
	failed  func(err error, retry time.Duration)
	now     func() time.Time
}

var _ post.Engine = (*Pool)(nil)

// engine is an OpenCL device. After an error, Labels opens it again.
type engine interface {
	post.Engine
	Close()
	BatchSize(n uint64) uint64
}

type device struct {
	engine
	speed    float64 // labels per second of its last part
	failures int     // in a row
	retry    time.Time
}

// Open returns a pool of providers. It fails with ErrUnknown for an id without device; the
// text says if a library or driver is missing.
func Open(o Options) (*Pool, error) {
	p := &Pool{
		cores: cpu.NewNice(o.Threads, o.Nice), step: coresStep * uint64(max(o.Threads, 1)),
		failed: o.Failed, now: time.Now,
	}
	ids := slices.Compact(slices.Sorted(slices.Values(o.IDs)))
	if len(ids) > 1 && slices.Contains(ids, CPU) {
		return nil, fmt.Errorf("provider %d is the CPU, which is only a fallback for failed devices: select the others",
			CPU)
	}
	for _, id := range ids {
		if id == CPU {
			continue
		}
		found, err := find(id)
		if err != nil {
			return nil, err
		}
		e, err := opencl.New(*found, opencl.Options{})
		if err != nil {
			return nil, err
		}
		p.devices = append(p.devices, &device{engine: e})
	}
	return p, nil
}

// minBatch is the least number of labels that BatchSize returns.
const minBatch = 1 << 14

// BatchSize returns how many labels of scrypt cost n a call should have, so that the devices
// are busy.
func (p *Pool) BatchSize(n uint64) uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	var sum uint64
	for _, d := range p.devices {
		sum += d.BatchSize(n)
	}
	return max(sum, minBatch)
}

// Close releases the memory of the devices. Labels opens them again.
func (p *Pool) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, d := range p.devices {
		d.Close()
	}
}

// ErrStopped means that the caller of Until no longer needs the labels.
var ErrStopped = errors.New("stopped")

// ErrAllFailed means that each device has failed, and that none may be tried again yet.
var ErrAllFailed = errors.New("all devices have failed")

// stoppable is a Pool whose calls end early.
type stoppable struct {
	pool         *Pool
	done         <-chan struct{}
	withoutCores bool
}

// Until returns an engine whose calls fail with ErrStopped soon after done is closed. A batch
// for GPUs would take the cores minutes.
func (p *Pool) Until(done <-chan struct{}) post.Engine { return stoppable{pool: p, done: done} }

// OnDevicesUntil is Until for an engine that fails with ErrAllFailed where the cores would replace the devices.
func (p *Pool) OnDevicesUntil(done <-chan struct{}) post.Engine {
	return stoppable{pool: p, done: done, withoutCores: len(p.devices) > 0}
}

// Labels implements post.Engine.
func (s stoppable) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	return s.pool.labels(s, job, out)
}

// Labels implements post.Engine. It fails only if the cores do.
func (p *Pool) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	return p.labels(stoppable{}, job, out)
}

// labels divides a job among the devices that work. While none does, the cores compute it in small steps, so that a
// device can take over when its delay has passed.
func (p *Pool) labels(limits stoppable, job post.LabelJob, out []byte) (post.NonceSearch, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !(post.Scrypt{N: job.N, R: 1, P: 1}).Valid() {
		return post.NonceSearch{}, post.ErrScryptParams // not an error of the devices
	}
	w := newWork(job, out)
	for w.remaining() > 0 {
		select {
		case <-limits.done:
			return post.NonceSearch{}, ErrStopped
		default:
		}
		ready := p.ready()
		if len(ready) == 0 {
			if err := p.stepOnCores(limits, w); err != nil {
				return post.NonceSearch{}, err
			}
			continue
		}
		var running actor.Group
		for _, d := range ready {
			running.Spawn(func() { p.run(d, w, ready) })
		}
		running.Join()
	}
	return w.found, nil
}

func (p *Pool) stepOnCores(limits stoppable, w *work) error {
	if limits.withoutCores {
		return ErrAllFailed
	}
	step := p.step
	if len(p.devices) == 0 {
		step = w.remaining()
	}
	return w.do(p.cores, w.take(step))
}

// ready returns the devices that work, or whose delay has passed.
func (p *Pool) ready() (out []*device) {
	now := p.now()
	for _, d := range p.devices {
		if d.failures == 0 || !now.Before(d.retry) {
			out = append(out, d)
		}
	}
	return out
}

// run computes parts until there are none, or the device fails.
func (p *Pool) run(d *device, w *work, all []*device) {
	for {
		part := w.share(d, all)
		if part.count == 0 {
			return
		}
		began := time.Now()
		if err := w.do(d, part); err != nil {
			p.fail(d, err)
			return
		}
		w.worked(d, float64(part.count)/max(time.Since(began).Seconds(), 1e-6))
	}
}

func (p *Pool) fail(d *device, err error) {
	d.failures++
	delay := actor.Backoff{Initial: firstRetry, Max: lastRetry}.Longest(d.failures)
	d.retry = p.now().Add(delay)
	if p.failed != nil {
		p.failed(err, delay)
	}
}
