package workqueue

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/semaphore"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/platform/tracing"
)

const (
	// CallTimeout bounds each call but Follow.
	CallTimeout = 30 * time.Second
	// concurrentCalls is the limit for each method, so that workers leave database connections for signing.
	concurrentCalls = 2
)

// codePanic is the code of a call that has panicked.
const codePanic bus.Code = "panic"

var errNotRunning = bus.Errorf(bus.Unavailable, "activation is not running")

// Local is the Queue of this process. It outlives restarts of activation, so that these do not interrupt the work of
// the node's own worker. While activation is not running, calls wait for it.
type Local struct {
	mu      sync.Mutex
	current *backend
	// started is closed when current is set.
	started chan struct{}
}

// Backend is the queue of one run of activation. All fields are required.
type Backend struct {
	Queue Queue
	// Work gets each call, so that one that hangs is noticed.
	Work *actor.Deadlines
	// Calls counts the calls by method and by code.
	Calls *prometheus.CounterVec
	Log   *slog.Logger
}

// backend is a Backend that is being served.
type backend struct {
	Backend
	// running ends when activation stops.
	running context.Context //nolint:containedctx // it cancels calls that have contexts of their own
	// calls counts those that are open.
	calls *semaphore.Weighted
	// slots has a semaphore for each method.
	slots sync.Map
}

// NewLocal returns a Local that serves no queue yet.
func NewLocal() *Local { return &Local{started: make(chan struct{})} }

// Serve passes calls to a queue until ctx ends, and returns when they have returned.
func (l *Local) Serve(ctx context.Context, queue Backend) {
	b := &backend{Backend: queue, running: ctx, calls: semaphore.NewWeighted(math.MaxInt64)}
	l.mu.Lock()
	l.current = b
	close(l.started)
	l.mu.Unlock()

	<-ctx.Done()
	l.mu.Lock()
	l.current = nil
	l.started = make(chan struct{})
	l.mu.Unlock()
	_ = b.calls.Acquire(context.WithoutCancel(ctx), math.MaxInt64) // it fails only if its context ends
}

// enter waits for activation. The caller must then release its call.
func (l *Local) enter(ctx context.Context) (*backend, error) {
	for {
		l.mu.Lock()
		b, started := l.current, l.started
		if b != nil {
			b.calls.TryAcquire(1) // it succeeds, because Serve is not waiting yet
			l.mu.Unlock()
			return b, nil
		}
		l.mu.Unlock()
		select {
		case <-started:
		case <-ctx.Done():
			return nil, errNotRunning
		}
	}
}

// call runs a method of the current queue. A panic fails only this call.
func call[Req, Rep any](
	ctx context.Context, l *Local, name string,
	method func(Queue, context.Context, contract.Worker, Req) (Rep, error), worker contract.Worker, request Req,
) (reply Rep, err error) {
	name = "Queue." + name
	span := tracing.Continue(tracing.Traceparent(ctx), name)
	defer func() { span.EndWith(err) }()
	ctx, cancel := context.WithTimeout(span.Attach(ctx), CallTimeout)
	defer cancel()
	b, err := l.enter(ctx)
	if err != nil {
		return reply, err
	}
	defer b.calls.Release(1)
	err = b.run(ctx, name, func() (err error) {
		reply, err = method(b.Queue, ctx, worker, request)
		return err
	})
	b.report(name, err)
	if err != nil {
		code, _ := errors.AsType[bus.Code](err)
		b.Calls.WithLabelValues(name, string(code)).Inc()
		var none Rep
		return none, err
	}
	b.Calls.WithLabelValues(name, "ok").Inc()
	return reply, nil
}

// report records whether the queue could handle a call. A call that it refuses is the worker's problem.
func (b *backend) report(name string, err error) {
	if !errors.Is(err, bus.Internal) && !errors.Is(err, bus.DeadlineExceeded) && !errors.Is(err, bus.Busy) {
		err = nil
	}
	health.Of(b.Log).Call(health.RequestsFailing, "Calls from workers to "+name+" are failing", err)
}

// run returns only errors with a code.
func (b *backend) run(ctx context.Context, name string, method func() error) error {
	stored, _ := b.slots.LoadOrStore(name, semaphore.NewWeighted(concurrentCalls))
	slots := stored.(*semaphore.Weighted)
	if slots.Acquire(ctx, 1) != nil {
		return bus.Errorf(bus.Busy, "the queue has too many open calls")
	}
	defer slots.Release(1)
	if b.running.Err() != nil { // the stop waits only for calls that have begun
		return errNotRunning
	}
	defer b.Work.Begin(name, CallTimeout)()

	err := actor.Safely(method)
	if _, isPanic := errors.AsType[*actor.PanicError](err); isPanic {
		b.Log.Error("handler panicked", telemetry.KeySubject, name, telemetry.KeyErr, err)
		health.Of(b.Log).Event(health.Finding{Code: health.HandlerPanicked, Subject: name, Err: err})
		return bus.Errorf(codePanic, "handler panicked")
	}
	switch _, hasCode := errors.AsType[bus.Code](err); {
	case err == nil, hasCode:
		return err
	case ctx.Err() != nil:
		return bus.Errorf(bus.DeadlineExceeded, "%v", err)
	}
	b.Log.Warn("handling a request failed", telemetry.KeySubject, name, telemetry.KeyErr, err)
	return bus.Errorf(bus.Internal, "%v", err)
}

// Acquire implements Queue.
func (l *Local) Acquire(
	ctx context.Context, w contract.Worker, r contract.AcquireRequest,
) (contract.AcquireReply, error) {
	return call(ctx, l, "Acquire", Queue.Acquire, w, r)
}

// Heartbeat implements Queue.
func (l *Local) Heartbeat(
	ctx context.Context, w contract.Worker, r contract.HeartbeatRequest,
) (contract.HeartbeatReply, error) {
	return call(ctx, l, "Heartbeat", Queue.Heartbeat, w, r)
}

// Finish implements Queue.
func (l *Local) Finish(ctx context.Context, w contract.Worker, r contract.FinishRequest) error {
	finish := func(q Queue, ctx context.Context, w contract.Worker, r contract.FinishRequest) (contract.None, error) {
		return contract.None{}, q.Finish(ctx, w, r)
	}
	_, err := call(ctx, l, "Finish", finish, w, r)
	return err
}

// Report implements Queue.
func (l *Local) Report(ctx context.Context, w contract.Worker, r contract.ReportRequest) (contract.ReportReply, error) {
	return call(ctx, l, "Report", Queue.Report, w, r)
}

// Announce implements Queue.
func (l *Local) Announce(
	ctx context.Context, w contract.Worker, r contract.AnnounceRequest,
) (contract.AnnounceReply, error) {
	return call(ctx, l, "Announce", Queue.Announce, w, r)
}

// RequestK2Pow implements Queue.
func (l *Local) RequestK2Pow(
	ctx context.Context, w contract.Worker, r contract.K2PowRequest,
) (contract.K2PowReply, error) {
	return call(ctx, l, "RequestK2Pow", Queue.RequestK2Pow, w, r)
}

// ReportHidden implements Queue.
func (l *Local) ReportHidden(
	ctx context.Context, w contract.Worker, r contract.HiddenRequest,
) (contract.HiddenReply, error) {
	return call(ctx, l, "ReportHidden", Queue.ReportHidden, w, r)
}

// PermitCopy implements Queue.
func (l *Local) PermitCopy(
	ctx context.Context, w contract.Worker, r contract.CopyPermitRequest,
) (contract.CopyPermit, error) {
	return call(ctx, l, "PermitCopy", Queue.PermitCopy, w, r)
}

// Follow implements Queue. It ends when activation stops.
func (l *Local) Follow(ctx context.Context, w contract.Worker, receive func(contract.WorkerNotice)) error {
	b, err := l.enter(ctx)
	if err != nil {
		return err
	}
	b.calls.Release(1) // it uses no database, and the stop must not wait for a worker that does not read
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(b.running, func() { cancel(errNotRunning) })()
	return b.Queue.Follow(ctx, w, receive)
}
