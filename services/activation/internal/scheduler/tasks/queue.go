package tasks

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// retention is how long ended tasks are stored after their deadline.
const retention = 24 * time.Hour

// Config of a queue. Zero values take the defaults.
type Config struct {
	// WorkerTimeout is how long a worker may send no heartbeat before others may take its tasks;
	// default contract.WorkerTimeout.
	WorkerTimeout time.Duration
	// Poll is how often waiters check without a notification; default 1 s.
	Poll time.Duration
	settings.Activation
	// Epoch is the time between two registrations of an identity; default 14 days. Now returns the time that they
	// refer to; default time.Now.
	Epoch time.Duration
	Now   func() time.Time
	// Timer paces the heartbeats and the search for expired tasks; nil is the machine's. A test moves it together with
	// the time of its database.
	Timer clock.Timer
	// Registration returns when one of an identity's registrations closes; by default now.
	Registration func(context.Context, store.Querier, wire.NodeID) (time.Time, error)
	// Paused, if set, reports whether the clock is wrong, so that no task may be ended or deleted for its age.
	Paused func() bool
	// NotifyOutbox is optional.
	NotifyOutbox func()
}

func (c *Config) setDefaults() {
	c.WorkerTimeout = cmp.Or(c.WorkerTimeout, contract.WorkerTimeout)
	c.Poll = cmp.Or(c.Poll, time.Second)
	c.Epoch = cmp.Or(c.Epoch, 14*24*time.Hour)
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.Registration == nil {
		c.Registration = func(context.Context, store.Querier, wire.NodeID) (time.Time, error) { return c.Now(), nil }
	}
}

// Queue assigns tasks to workers and stores their results.
type Queue struct {
	db      *store.DB
	bus     *bus.Conn
	log     *slog.Logger
	cfg     Config
	metrics *metrics
	waiters *waiters

	verifier Verifier
	// empty reports whether the last count found no open task.
	empty atomic.Bool
}

// Status is the present state of a task.
type Status struct {
	ID     uint64
	State  contract.TaskState
	Result []byte
	// Text is why it failed, or waits again.
	Text string
}

// New returns a queue on activation's tables. registry may be nil.
func New(
	db *store.DB, conn *bus.Conn, verifier Verifier, cfg Config, log *slog.Logger, registry prometheus.Registerer,
) (*Queue, error) {
	cfg.setDefaults()
	m := newMetrics(registry)
	return &Queue{db: db, bus: conn, log: log, cfg: cfg, metrics: m, waiters: newWaiters(), verifier: verifier}, nil
}

// WorkerTimeout returns that of the configuration.
func (q *Queue) WorkerTimeout() time.Duration { return q.cfg.WorkerTimeout }

// Timer returns that of the configuration.
func (q *Queue) Timer() clock.Timer { return q.cfg.Timer }

// Submit adds a task, or returns the existing one. timeout is how long its result is needed, 0 for
// ever. With again, a completed task is repeated.
func (q *Queue) Submit(
	ctx context.Context, kind contract.TaskKind, node wire.NodeID, input []byte, timeout time.Duration, again bool,
) (Status, error) {
	return q.enqueue(ctx, &submission{kind: kind, node: node, input: input, timeout: timeout, again: again})
}

// submission has the arguments of Submit.
type submission struct {
	kind    contract.TaskKind
	node    wire.NodeID
	input   []byte
	timeout time.Duration
	again   bool
	// phase is that of an initialization; nil retains the last one.
	phase *int64
	// due is the time until the cycle gap of a proof ends; 0 is none.
	due time.Duration
	// work names a copy; nil is the one that is used.
	work *read.Work
}

func (q *Queue) enqueue(ctx context.Context, s *submission) (r Status, err error) {
	if s.work == nil {
		r, err = s.store(ctx, q.db)
	} else {
		err = store.RetryTx(ctx, q.db, func(tx pgx.Tx) (err error) { r, err = s.storeTargeted(ctx, tx); return err })
	}
	if err == nil && r.State == contract.TaskStateWaiting {
		q.notifyWorkers(s.kind)
	}
	return r, err
}

// key returns what makes submissions of a kind and an identity the same task.
func (s *submission) key() []byte {
	switch {
	case s.kind == contract.PostCheck && s.work != nil:
		return new(sha256.Sum256(fmt.Append(nil, s.work.Target)))[:]
	case s.kind == contract.PostCheck && slices.Equal(s.input, sampleInput):
		return s.input // it does not replace an operator's check
	case s.kind == contract.PostProve, s.kind == contract.K2Pow:
		return s.input
	}
	return []byte{}
}

func (s *submission) store(ctx context.Context, db store.Querier) (r Status, err error) {
	if s.input == nil {
		s.input = []byte{} // a message whose fields are all zero, not NULL
	}
	var ms *int64
	if s.timeout > 0 {
		ms = new(max(s.timeout.Milliseconds(), 1))
	}
	var in contract.PostInitInput
	if s.kind == contract.PostInit {
		if err := protobuf.Unmarshal(s.input, &in); err != nil {
			return r, fmt.Errorf("input of task: %w", err)
		}
	}
	var same bool
	err = db.QueryRow(ctx, statement("submit"), s.kind, s.node, s.key(), s.input, ms, s.again, in.Units,
		message(in.Dir), s.phase, s.due.Milliseconds()).
		Scan(&r.ID, &r.State, &same, &r.Result, &r.Text)
	if err != nil {
		return r, fmt.Errorf("submit task: %w", err)
	}
	if !same {
		return r, bus.Errorf(bus.Conflict, "%s of identity %s is running with other settings", s.kind, s.node)
	}
	return r, nil
}

// storeTargeted is store for a submission with work, which no worker may take without its target.
func (s *submission) storeTargeted(ctx context.Context, tx pgx.Tx) (Status, error) {
	r, err := s.store(ctx, tx)
	if err == nil && r.State == contract.TaskStateWaiting {
		err = setWork(ctx, tx, int64(r.ID), s.work, true)
	}
	return r, err
}

// notifyWorkers notifies workers of a kind that there may be tasks, best-effort.
func (q *Queue) notifyWorkers(kind contract.TaskKind) {
	if err := bus.Notify(q.bus, contract.Work(kind.String()), contract.None{}); err != nil {
		q.log.Debug("workers not notified", "kind", kind.String(), "err", err)
	}
}

// Acquire assigns tasks to a worker. A request for PostInit with Max 0 may displace one that it has.
func (q *Queue) Acquire(ctx context.Context, r contract.AcquireRequest) ([]contract.Task, error) {
	kinds := kindNames(r.Kinds...)
	worker := r.Worker.Name()
	limit := int(min(r.Max, 256))
	disks := store.Column(r.Disks, func(secret *string) string { return contract.DiskName(*secret) })
	disks = append([]string{}, slices.DeleteFunc(disks, func(name string) bool { return name == "" })...) // not NULL

	// The places of its disks begin with this. It is empty for a worker of 0.1.0.
	places := strings.TrimPrefix(message(r.Place)+":", ":")
	if limit == 0 && slices.Contains(r.Kinds, contract.PostInit) {
		return nil, q.displaceInit(ctx, worker, places, disks)
	}
	take := func() ([]contract.Task, error) {
		return q.acquire(ctx, statement("take"), worker, kinds, disks, limit, q.cfg.WorkerTimeout.Milliseconds(),
			places)
	}
	tasks, err := take()
	switch {
	case err != nil || len(tasks) == limit || len(disks) == 0:
		return tasks, err
	case len(tasks) == 0 && slices.Contains(r.Kinds, contract.PostCheck):
		var due bool
		if due, err = q.submitSample(ctx, places, disks); due {
			return take()
		}
	case len(tasks) == 0 && slices.Contains(r.Kinds, contract.PostRehearse):
		var due bool
		if due, err = q.submitRehearsals(ctx, worker, disks); due {
			return take()
		}
	}
	if err != nil || !slices.Contains(r.Kinds, contract.PostInit) {
		return tasks, err
	}
	inits, err := q.acquireInits(ctx, worker, places, disks, limit-len(tasks))
	return append(tasks, inits...), err
}

// AcquireRemote assigns the proofs of identities whose post-services are connected to this process,
// which worker names.
func (q *Queue) AcquireRemote(ctx context.Context, worker string, nodes []wire.NodeID) ([]contract.Task, error) {
	return q.acquire(ctx, statement("take_remote"), worker, nodes, q.cfg.WorkerTimeout.Milliseconds())
}

// OpenProofs returns the open proofs of identities whose post-services are connected to this
// process while their data is on a disk of the node, too. They are not assigned: their Attempt is
// 0, and FinishRemote accepts only a proof for them.
func (q *Queue) OpenProofs(ctx context.Context, nodes []wire.NodeID) ([]contract.Task, error) {
	return q.read(ctx, statement("open_proofs"), nodes)
}

func (q *Queue) acquire(ctx context.Context, sql string, args ...any) ([]contract.Task, error) {
	tasks, err := q.read(ctx, sql, args...)
	for i := range tasks {
		q.metrics.ended.WithLabelValues(tasks[i].Kind.String(), "taken").Inc()
	}
	return tasks, err
}

func (q *Queue) read(ctx context.Context, sql string, args ...any) ([]contract.Task, error) {
	var tasks []contract.Task
	var lost bool
	err := store.Query[contract.Task](ctx, q.db, sql, args...).Into(func(t *contract.Task) []any {
		return []any{
			&t.ID, &t.Attempt, &t.Kind, &t.Node, &t.Timeout, &t.Input, &lost, &t.Disk, &t.Due, &t.Place, &t.Dir,
			&t.SourceDisk, &t.SourceDir,
		}
	}).Each(func(t contract.Task) {
		tasks = append(tasks, t)
		if lost {
			q.metrics.ended.WithLabelValues(t.Kind.String(), "lost").Inc()
		}
	})
	if err != nil {
		return nil, err
	}
	return tasks, nil
}

// maxProgress is more labels or bytes than any data has. It keeps sums of progress positive.
const maxProgress = 1 << 56

// Heartbeat renews the tasks of the worker with a name, and returns those that are not assigned to it.
func (q *Queue) Heartbeat(ctx context.Context, worker string, heartbeats []contract.Heartbeat) ([]uint64, error) {
	if len(heartbeats) == 0 {
		return nil, nil
	}
	return store.Query[uint64](ctx, q.db, statement("heartbeat"),
		store.Column(heartbeats, func(b *contract.Heartbeat) int64 { return int64(b.ID) }),
		store.Column(heartbeats, func(b *contract.Heartbeat) int32 { return int32(b.Attempt) }),
		store.Column(heartbeats, func(b *contract.Heartbeat) int64 { return int64(min(b.Done, maxProgress)) }),
		store.Column(heartbeats, func(b *contract.Heartbeat) int64 { return int64(min(b.Total, maxProgress)) }),
		worker).All()
}

// Cancel cancels the tasks of identities, except deletions and checks. Workers learn of it with their next
// heartbeat.
func (q *Queue) Cancel(ctx context.Context, nodes ...wire.NodeID) error {
	return q.cancel(ctx, nodes, contract.PostInit, contract.PostProve, contract.K2Pow)
}

// CancelInit cancels initializations of identities. Existing data is retained.
func (q *Queue) CancelInit(ctx context.Context, nodes ...wire.NodeID) error {
	return q.cancel(ctx, nodes, contract.PostInit)
}

func (q *Queue) cancel(ctx context.Context, nodes []wire.NodeID, kinds ...contract.TaskKind) error {
	of := kindNames(kinds...)
	if err := store.Exec(ctx, q.db, statement("cancel"), nodes, of); err != nil {
		return err
	}
	q.notifyWaiters()
	return nil
}

// Proving returns the identities with an open proof.
func (q *Queue) Proving(ctx context.Context) (map[wire.NodeID]bool, error) {
	return store.Set[wire.NodeID](ctx, q.db, statement("proving"))
}

// kindNames returns the argument of a statement for some kinds. It leaves out kinds that only a newer worker knows.
func kindNames(kinds ...contract.TaskKind) (names []string) {
	for _, kind := range kinds {
		if kind.Known() {
			names = append(names, kind.String())
		}
	}
	return names
}

// message limits a text to what rows and replies allow.
func message(s string) string {
	s = strings.ToValidUTF8(strings.ReplaceAll(s, "\x00", ""), "?")
	if len(s) > 1000 {
		s = strings.ToValidUTF8(s[:1000], "")
	}
	return s
}
