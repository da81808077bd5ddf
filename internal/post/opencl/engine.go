package opencl

import (
	"cmp"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/post"
)

// Errors of devices.
var (
	// ErrHung means that a device did not complete a launch in time.
	ErrHung = errors.New("the device does not respond")
	// ErrWrongLabel means that a device computed a wrong label.
	ErrWrongLabel = errors.New("wrong label: the device or its driver is faulty")
)

// Options of an engine. Zero values take the defaults.
type Options struct {
	// Variant selects the kernel. By default the fastest is measured once, and stored in Cache.
	Variant Variant
	// Cache is the file with the fastest variants; default CacheFile.
	Cache string
	// Timeout is how long a launch may take, and opening the device; default 2 minutes.
	Timeout time.Duration
}

// Engine computes labels on one device. It must be used by one goroutine at a time.
type Engine struct {
	device  Device
	opts    Options
	lib     *library
	driver  *driver
	labeler *post.Labeler
	n       uint64 // cost of the labeler
	// speeds has the results of an unfinished measurement, by trial. It outlasts a driver that hangs.
	speeds sync.Map
}

var _ post.Engine = (*Engine)(nil)

// New returns the engine of a device. The device is opened with the first labels.
func New(device Device, opts Options) (*Engine, error) {
	l, err := load()
	if err != nil {
		return nil, err
	}
	opts.Cache = cmp.Or(opts.Cache, CacheFile())
	if opts.Timeout <= 0 {
		opts.Timeout = 2 * time.Minute
	}
	e := &Engine{device: device, opts: opts, lib: l}
	e.reset()
	return e, nil
}

func (e *Engine) reset() {
	e.driver = &driver{
		lib: e.lib, device: &e.device, variants: variants{path: e.opts.Cache}, speeds: &e.speeds,
		variant: cmp.Or(e.opts.Variant, untuned), fixed: e.opts.Variant != Variant{},
	}
}

// Launch returns the number of labels in a launch of the last call.
func (e *Engine) Launch() uint64 { return e.driver.size.width }

// Variant returns the variant of the kernel that computed the labels of the last call.
func (e *Engine) Variant() Variant { return e.driver.variant }

// Close releases the device and its memory. Labels opens it again. A driver that hangs is left behind.
func (e *Engine) Close() {
	closed := make(chan error, 1)
	driver := e.driver
	actor.Detach(func() error {
		driver.close()
		return nil
	}, func(err error) { closed <- err })
	select {
	case err := <-closed:
		if err != nil {
			e.reset()
		}
	case <-time.After(e.opts.Timeout):
		e.reset()
	}
}

// BatchSize returns how many labels of cost n a call should have: several launches, so that
// the device has no pause between most of them.
func (e *Engine) BatchSize(n uint64) uint64 {
	s, err := e.device.fit(e.driver.scratchBytes(n), 64)
	if err != nil {
		return 0 // Labels fails, too
	}
	return 16 * s.width
}

// Labels implements post.Engine. The errors name the device.
func (e *Engine) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	if err := e.prepare(job.N); err != nil {
		return post.NonceSearch{}, err
	}
	c := newCall(job, out, e.labeler)
	done := make(chan error, 1)
	driver := e.driver
	actor.Detach(func() error { return driver.compute(c) }, func(err error) {
		if err != nil {
			driver.close() // before the call ends, because a driver that has failed may hang here
		}
		if !c.end() {
			driver.close() // no other engine uses it
		}
		done <- err
	})
	if err := e.wait(c, done); err != nil {
		return post.NonceSearch{}, fmt.Errorf("%s: %w", &e.device, err)
	}
	return c.found, nil
}

// prepare provides the function that the device's labels are compared with.
func (e *Engine) prepare(n uint64) (err error) {
	if e.labeler == nil || e.n != n {
		e.labeler, err = post.NewLabeler(post.Scrypt{N: n, R: 1, P: 1})
		e.n = n
	}
	return err
}

// wait returns when the call is complete, or a launch takes too long.
func (e *Engine) wait(c *call, done <-chan error) error {
	timer := time.NewTicker(e.opts.Timeout)
	defer timer.Stop()
	for before := -1; ; {
		select {
		case err := <-done:
			return err
		case <-timer.C:
			now := c.progress()
			if now == before && c.abandon() {
				e.reset() // the goroutine may be blocked in the old driver, and closes it if it ends
				return fmt.Errorf("%w for %s", ErrHung, e.opts.Timeout)
			}
			before = now
		}
	}
}
