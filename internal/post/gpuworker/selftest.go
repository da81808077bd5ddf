package gpuworker

import (
	"context"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/enrollment"
)

// costInterval is how often a new server checks whether its node has sent the scrypt cost.
const costInterval = 100 * time.Millisecond

// selfTest tests all devices with the node's scrypt cost, as soon as that is known. It returns nil when ctx ends.
func (s *Server) selfTest(ctx context.Context) error {
	for range actor.Every(ctx, costInterval) {
		n, err := enrollment.LoadScryptN(s.certs)
		if err != nil {
			return err
		}
		if n == 0 {
			continue
		}
		s.log.Info("testing the devices; tuning a new device takes up to three minutes")
		err = s.queue.selfTest(ctx, n, newLabeler, s.requireAll)
		if ctx.Err() != nil {
			break
		}
		if err == nil {
			s.log.Info("gpu-worker ready", "address", s.Addr().String())
		}
		return err
	}
	return nil
}

// selfTest returns nil when each device has passed. One that fails is tested again after its penalty, unless all are
// required. It does not wait for the devices after ctx has ended, because tuning cannot be interrupted.
func (q *deviceQueue) selfTest(
	ctx context.Context, n uint64, reference func(n uint64) (labeler, error), requireAll bool,
) error {
	results := make(chan error, len(q.devices))
	for _, d := range q.devices {
		actor.Detach(func() error {
			for {
				err := d.selfTest(n, reference)
				if err == nil || requireAll || actor.Sleep(ctx, deviceBackoff.Initial) != nil {
					return err
				}
			}
		}, func(err error) { results <- err })
	}
	for range q.devices {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case err := <-results:
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// tested returns an error until each device has computed correct labels once.
func (q *deviceQueue) tested() error {
	for _, d := range q.devices {
		if !d.passed.Load() {
			return fmt.Errorf("device %d has not passed its self-test", d.ID)
		}
	}
	return nil
}

// selfTest tests a device that has never passed. Then it frees the device's memory, because there may be no work.
func (d *device) selfTest(n uint64, reference func(n uint64) (labeler, error)) error {
	d.preparing <- struct{}{}
	defer func() { <-d.preparing }()
	if d.passed.Load() { // for a request
		return nil
	}
	if err := d.failure(); err != nil {
		return err
	}
	d.busy <- struct{}{}
	defer func() { <-d.busy }()
	if err := d.test(n, reference); err != nil {
		return d.drop(fmt.Errorf("self-test of device %d: %w", d.ID, err))
	}
	if preparedCost, _ := d.state(); preparedCost == 0 {
		d.Close()
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.err = nil
	return nil
}

// isTrusted reports whether the device has passed a test, and has not failed since.
func (d *device) isTrusted() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.passed.Load() && d.err == nil
}
