package postworker

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

// fakeQueue is a queue controlled by a test.
type fakeQueue struct {
	mu         sync.Mutex
	waiting    []contract.Task
	stop       []uint64
	gpuWorkers []string
	requests   []contract.AcquireRequest
	// acquireErr fails the next Acquire.
	acquireErr error
	heartbeats map[uint64]contract.Heartbeat
	finished   chan contract.FinishRequest
	announced  chan contract.AnnounceRequest
	notices    chan contract.WorkerNotice
	lost       atomic.Uint32 // identities whose data lay there, as the queue knows

	report hook[contract.ReportRequest, contract.ReportReply]
	k2pow  hook[contract.K2PowRequest, contract.K2PowReply]
	hidden hook[contract.HiddenRequest, contract.HiddenReply]
}

func newFakeQueue() *fakeQueue {
	return &fakeQueue{
		heartbeats: make(map[uint64]contract.Heartbeat), finished: make(chan contract.FinishRequest, 64),
		announced: make(chan contract.AnnounceRequest, 1024), notices: make(chan contract.WorkerNotice, 1024),
	}
}

// hook is a method that is unavailable until a test sets it.
type hook[Req, Rep any] struct {
	handler atomic.Pointer[func(Req) (Rep, error)]
}

func (h *hook[Req, Rep]) set(handler func(Req) (Rep, error)) { h.handler.Store(&handler) }

func (h *hook[Req, Rep]) call(r Req) (none Rep, _ error) {
	if handler := h.handler.Load(); handler != nil {
		return (*handler)(r)
	}
	return none, bus.Unavailable
}

func (q *fakeQueue) Acquire(
	_ context.Context, _ contract.Worker, r contract.AcquireRequest,
) (contract.AcquireReply, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.requests = append(q.requests, r)
	if err := q.acquireErr; err != nil {
		q.acquireErr = nil
		return contract.AcquireReply{}, err
	}
	out := contract.AcquireReply{GPUWorkers: q.gpuWorkers}
	q.waiting = slices.DeleteFunc(q.waiting, func(t contract.Task) bool {
		// A task without a disk is for the worker's first one.
		at := slices.IndexFunc(r.Disks, func(secret string) bool {
			return t.Disk == "" || t.Disk == contract.DiskName(secret)
		})
		fits := slices.Contains(r.Kinds, t.Kind) && len(out.Tasks) < int(r.Max) && (at >= 0 || !t.Kind.OnDisk())
		if fits && t.Kind.OnDisk() {
			t.Disk = contract.DiskName(r.Disks[at])
		}
		if fits {
			out.Tasks = append(out.Tasks, t)
		}
		return fits
	})
	return out, nil
}

func (q *fakeQueue) Heartbeat(
	_ context.Context, _ contract.Worker, r contract.HeartbeatRequest,
) (contract.HeartbeatReply, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, b := range r.Heartbeats {
		q.heartbeats[b.ID] = b
	}
	return contract.HeartbeatReply{Stop: q.stop}, nil
}

func (q *fakeQueue) Finish(ctx context.Context, _ contract.Worker, r contract.FinishRequest) error {
	select {
	case q.finished <- r:
		return nil
	case <-ctx.Done():
		return bus.DeadlineExceeded
	}
}

func (q *fakeQueue) Announce(
	ctx context.Context, _ contract.Worker, r contract.AnnounceRequest,
) (contract.AnnounceReply, error) {
	lost := q.lost.Load()
	if isNew := strings.Contains(r.Status.Error, "as a new disk") && lost == 0; !isNew {
		select {
		case q.announced <- r:
		case <-ctx.Done():
		}
	}
	return contract.AnnounceReply{Lost: lost}, nil
}

func (q *fakeQueue) Report(
	_ context.Context, _ contract.Worker, r contract.ReportRequest,
) (contract.ReportReply, error) {
	return q.report.call(r)
}

func (q *fakeQueue) RequestK2Pow(
	_ context.Context, _ contract.Worker, r contract.K2PowRequest,
) (contract.K2PowReply, error) {
	return q.k2pow.call(r)
}

func (q *fakeQueue) ReportHidden(
	_ context.Context, _ contract.Worker, r contract.HiddenRequest,
) (contract.HiddenReply, error) {
	return q.hidden.call(r)
}

func (*fakeQueue) PermitCopy(
	context.Context, contract.Worker, contract.CopyPermitRequest,
) (contract.CopyPermit, error) {
	return contract.CopyPermit{}, bus.NotFound
}

func (q *fakeQueue) Follow(ctx context.Context, _ contract.Worker, receive func(contract.WorkerNotice)) error {
	for {
		select {
		case notice := <-q.notices:
			receive(notice)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
