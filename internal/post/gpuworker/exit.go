package gpuworker

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/post/provider"
)

// failWithLastDevice returns provider.ErrAllFailed once each device has failed and has not worked since, and nil when
// ctx ends. After a GPU reset or a driver update, only a new process can use the devices again.
func (q *deviceQueue) failWithLastDevice(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-q.dropped.C():
		}
		if failures := q.lastFailures(); len(failures) == len(q.devices) {
			return fmt.Errorf("%w: %w", provider.ErrAllFailed, errors.Join(failures...))
		}
	}
}

// lastFailures returns the error of each device that has not worked since it failed. Its penalty may be over: devices
// that take minutes to fail are seldom paused at the same time.
func (q *deviceQueue) lastFailures() (failures []error) {
	for _, d := range q.devices {
		d.mu.Lock()
		if d.err != nil {
			failures = append(failures, d.err)
		}
		d.mu.Unlock()
	}
	return failures
}
