package gpuworker

import (
	"errors"
	"log/slog"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/post/opencl"
	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/pkg/post"
)

// rangeTime is how long a device should need for a range. Longer ranges would need more memory in the client, and
// shorter ones more pauses of the device.
const rangeTime = 500 * time.Millisecond

// deviceBackoff is for failed devices.
var deviceBackoff = actor.Backoff{Initial: 10 * time.Second, Max: 10 * time.Minute, ResetAfter: 10 * time.Minute}

// wrongDeviceBackoff is for devices with a wrong label. A client that finds the next one drops the whole server.
var wrongDeviceBackoff = actor.Backoff{Initial: time.Hour, Max: 24 * time.Hour, ResetAfter: 24 * time.Hour}

// testLabels is the number of labels in the test of a device.
const testLabels = 4096

// penalty is the time for which a device or a server is not used after failures.
type penalty struct {
	failures int
	until    time.Time
}

// add records a failure, and returns the pause. A success in between does not shorten it: what fails every other time
// must not be retried at once.
func (p *penalty) add(b actor.Backoff) time.Duration {
	if time.Since(p.until) > b.ResetAfter {
		p.failures = 0
	}
	p.failures++
	pause := b.Longest(p.failures)
	p.until = time.Now().Add(pause)
	return pause
}

func (p *penalty) active() bool { return time.Now().Before(p.until) }

// device is a device of a server.
type device struct {
	provider.Device
	log              *slog.Logger
	labels, failures prometheus.Counter
	// busy has a value while the engine is in use, and preparing during prepare and selfTest.
	busy, preparing chan struct{}
	// dropped is notified of each failure.
	dropped *actor.Signal
	// passed is set once the device has passed a test.
	passed atomic.Bool

	mu      sync.Mutex
	n       uint64  // scrypt cost that it is prepared for; 0 after a failure
	launch  uint64  // labels
	speed   float64 // labels per second
	penalty penalty
	err     error // of its last failure; nil once it has been prepared again
	// began and ended are the times of the last range that it has completed.
	began, ended time.Time
}

func newDevice(d provider.Device, log *slog.Logger, m *serverMetrics, dropped *actor.Signal) *device {
	id := strconv.FormatUint(uint64(d.ID), 10)
	return &device{
		Device: d, log: log, busy: make(chan struct{}, 1), preparing: make(chan struct{}, 1), dropped: dropped,
		labels: m.labels.WithLabelValues(id), failures: m.failures.WithLabelValues(id),
	}
}

// state returns the scrypt cost that the device is prepared for, and its speed.
func (d *device) state() (n uint64, speed float64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.n, d.speed
}

// prepare computes a first label, which may take minutes for compiling and measuring kernels. It also keeps a device
// that has failed away from clients until it works. With a reference, a device that is new or has failed is tested.
func (d *device) prepare(n uint64, reference func(n uint64) (labeler, error)) error {
	d.preparing <- struct{}{}
	defer func() { <-d.preparing }()
	preparedCost, _ := d.state()
	if err := d.failure(); err != nil || preparedCost == n {
		return err
	}
	d.busy <- struct{}{}
	defer func() { <-d.busy }()
	_, err := d.compute(post.LabelJob{N: n}, 1)
	needsTest := reference != nil && !d.isTrusted()
	if err == nil && needsTest {
		err = d.test(n, reference)
	}
	if err != nil {
		return d.drop(err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.n = n
	if !d.penalty.active() { // a range may have dropped it meanwhile
		d.err = nil
	}
	return nil
}

// test compares all labels of a small range. It finds rare wrong labels, which samples would leave to a client.
func (d *device) test(n uint64, reference func(n uint64) (labeler, error)) error {
	labels, err := d.compute(post.LabelJob{N: n}, testLabels)
	if err != nil {
		return err
	}
	offsets := make([]uint64, testLabels)
	for i := range offsets {
		offsets[i] = uint64(i)
	}
	c, err := newChecker(n, reference)
	if err == nil {
		_, err = c.compare(new(order), labels, offsets)
	}
	if err == nil {
		d.passed.Store(true)
	}
	return err
}

// offer returns the number of labels for the next range: whole launches, for about rangeTime.
func (d *device) offer() uint32 {
	d.mu.Lock()
	defer d.mu.Unlock()
	launches := max(uint64(d.speed*rangeTime.Seconds())/d.launch, (minOffer+d.launch-1)/d.launch)
	launches = min(launches, max(maxOffer/d.launch, 1))
	return uint32(min(launches*d.launch, maxOffer))
}

// compute returns the labels of a range. The caller has made the device busy.
func (d *device) compute(job post.LabelJob, count uint32) ([]byte, error) {
	labels := make([]byte, uint64(count)*post.LabelSize)
	began := time.Now()
	if _, err := d.Labels(job, labels); err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.launch = max(d.Launch(), 1)
	d.speed = float64(count) / max(time.Since(began).Seconds(), 1e-3)
	d.began = began
	d.ended = time.Now()
	d.labels.Add(float64(count))
	return labels, nil
}

// drop pauses the device for an error, and returns that.
func (d *device) drop(err error) error {
	backoff := deviceBackoff
	if errors.Is(err, errWrong) || errors.Is(err, opencl.ErrWrongLabel) {
		backoff = wrongDeviceBackoff
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.n = 0
	d.err = err
	d.failures.Inc()
	pause := d.penalty.add(backoff)
	d.log.Error("device failed", "device", d.ID, telemetry.KeyErr, err, "retry", pause)
	d.dropped.Notify()
	return err
}

// failure returns the error of a device that is not used at present.
func (d *device) failure() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.penalty.active() {
		return d.err
	}
	return nil
}
