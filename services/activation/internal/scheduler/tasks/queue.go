package tasks

import (
	"cmp"
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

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
	// Outlook, if set, keeps new copies off the disks on which proofs would be late.
	Outlook *outlook.Node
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

// Queue assigns tasks to workers and stores their results. It implements workqueue.Queue.
type Queue struct {
	db      *store.DB
	bus     *bus.Conn
	log     *slog.Logger
	cfg     Config
	metrics *metrics
	waiters *waiters

	followers followers
	verifier  Verifier
	// reapPause is a time.Duration, which follows from the last count of open tasks.
	reapPause atomic.Int64
}

// Status is the current state of a task.
type Status struct {
	ID     uint64
	State  contract.TaskState
	Result []byte
	// Text is why it failed, or waits again.
	Text       string
	ErrorClass errclass.Class
}

// New returns a queue on activation's tables. registry may be nil.
func New(
	db *store.DB, conn *bus.Conn, verifier Verifier, cfg Config, log *slog.Logger, registry prometheus.Registerer,
) (*Queue, error) {
	cfg.setDefaults()
	return &Queue{
		db: db, bus: conn, log: log, cfg: cfg, metrics: newMetrics(registry), waiters: newWaiters(), verifier: verifier,
		followers: followers{all: make(map[*follower]struct{})},
	}, nil
}

// WorkerTimeout returns Config.WorkerTimeout.
func (q *Queue) WorkerTimeout() time.Duration { return q.cfg.WorkerTimeout }

// Timer returns Config.Timer.
func (q *Queue) Timer() clock.Timer { return q.cfg.Timer }

func (q *Queue) labelsPerUnit() uint64 { return q.verifier.Params().LabelsPerUnit }

func (q *Queue) unitBytes() uint64 { return q.labelsPerUnit() * post.LabelSize }
