package gpuworker

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/post/provider"
)

// deviceQueue shares the devices equally among clients. A client is an enrolled worker, with all its connections.
type deviceQueue struct {
	devices []*device
	metrics *serverMetrics
	// reference tests devices. It is nil for a single one, whose faults cannot cost the work of others.
	reference func(n uint64) (labeler, error)
	// dropped is notified when a device fails.
	dropped actor.Signal

	mu      sync.Mutex
	waiting []*turn // in the order in which their clients are served
	// granted counts the turns of each client until their labels are sent, which bounds its memory.
	granted map[string]int
	// assigned counts the turns of each device.
	assigned map[*device]int
}

// turn is the right to have one range computed.
type turn struct {
	request
	queue  *deviceQueue
	client string
	// decided is closed when device or err is set.
	decided chan struct{}
	device  *device
	err     error
	left    bool // its device
}

func newDeviceQueue(devices []provider.Device, log *slog.Logger, r metric.Registry) *deviceQueue {
	q := &deviceQueue{
		metrics: newServerMetrics(r), granted: make(map[string]int), assigned: make(map[*device]int),
	}
	for _, d := range devices {
		q.devices = append(q.devices, newDevice(d, log, q.metrics, &q.dropped))
	}
	if len(devices) > 1 {
		q.reference = newLabeler
	}
	return q
}

// acquire returns a turn on a device that is prepared for the request. The caller must end the turn.
func (q *deviceQueue) acquire(ctx context.Context, client string, r request) (*turn, error) {
	for {
		t := &turn{request: r, queue: q, client: client, decided: make(chan struct{})}
		q.change(func() { q.waiting = append(q.waiting, t) })
		select {
		case <-ctx.Done():
			t.end()
			return nil, context.Cause(ctx)
		case <-t.decided:
		}
		if t.err != nil {
			return nil, t.err
		}
		if t.device.prepare(r.N, q.reference) == nil {
			return t, nil
		}
		t.end() // another device may work
	}
}

// leaveDevice lets the next request use the device.
func (t *turn) leaveDevice() {
	t.queue.change(func() {
		if t.device != nil && !t.left {
			t.left = true
			t.queue.assigned[t.device]--
		}
	})
}

// end releases a turn, or withdraws its request.
func (t *turn) end() {
	q := t.queue
	q.change(func() {
		q.waiting = slices.DeleteFunc(q.waiting, func(other *turn) bool { return other == t })
		if t.device == nil {
			return
		}
		q.granted[t.client]--
		if q.granted[t.client] == 0 {
			delete(q.granted, t.client)
		}
	})
	t.leaveDevice()
}

// change calls f with the lock, and then grants the turns that have become possible.
func (q *deviceQueue) change(f func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	f()
	if broken := q.ready(); broken != nil {
		for _, t := range q.waiting {
			t.err = broken
			close(t.decided)
		}
		q.waiting = nil
	}
	for free := q.freeDevice(); free != nil && len(q.waiting) > 0; free = q.freeDevice() {
		client := q.nextClient()
		if q.granted[client] >= deviceConnections*len(q.devices) {
			break
		}
		t := q.takeRequestOf(client)
		t.device = free
		q.granted[client]++
		q.assigned[free]++
		close(t.decided)
	}
	q.metrics.waiting.Set(float64(len(q.waiting)))
}

// nextClient returns the first of the waiting clients that hold the fewest turns. So a client cannot collect the
// devices by being slow.
func (q *deviceQueue) nextClient() string {
	byTurns := func(a, b *turn) int { return cmp.Compare(q.granted[a.client], q.granted[b.client]) }
	return slices.MinFunc(q.waiting, byTurns).client
}

// takeRequestOf removes the most urgent request of a client, and moves its other requests to the end of the queue.
func (q *deviceQueue) takeRequestOf(client string) *turn {
	var own, others []*turn
	for _, t := range q.waiting {
		if t.client == client {
			own = append(own, t)
		} else {
			others = append(others, t)
		}
	}
	slices.SortStableFunc(own, func(a, b *turn) int { return a.compare(b.request) })
	q.waiting = slices.Concat(others, own[1:])
	return own[0]
}

// freeDevice returns the working device with the fewest turns; nil if all are busy.
func (q *deviceQueue) freeDevice() (best *device) {
	least := deviceTurns
	for _, d := range q.devices {
		if q.assigned[d] < least && d.failure() == nil {
			best = d
			least = q.assigned[d]
		}
	}
	return best
}

// ready returns an error if all devices have failed.
func (q *deviceQueue) ready() (err error) {
	for _, d := range q.devices {
		if err = d.failure(); err == nil {
			return nil
		}
	}
	return fmt.Errorf("%w: %w", provider.ErrAllFailed, err)
}

// close skips the devices that are in their self-test, which can take minutes.
func (q *deviceQueue) close() {
	for _, d := range q.devices {
		select {
		case d.preparing <- struct{}{}:
		default:
			continue
		}
		d.busy <- struct{}{} // one that was dropped may still compute
		d.Close()
		<-d.busy
		<-d.preparing
	}
}
