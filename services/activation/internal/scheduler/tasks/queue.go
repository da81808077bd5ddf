package tasks

import (
	"cmp"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// Config of a queue. Zero values take the defaults.
type Config struct {
	// WorkerTimeout is how long a worker may send no heartbeat before others may take its tasks;
	// default contract.WorkerTimeout.
	WorkerTimeout time.Duration
	// Poll is how often waiters check without a notification; default 1 s.
	Poll time.Duration
	// PowDifficulty is that of the network, for one unit.
	PowDifficulty [32]byte
	// Timer paces the heartbeats and the search for expired tasks; nil is the machine's. A test moves it together with
	// the time of its database.
	Timer clock.Timer
	// Paused, if set, reports whether the clock is wrong, so that no task may be ended or deleted for its age.
	Paused func() bool
}

func (c *Config) setDefaults() {
	c.WorkerTimeout = cmp.Or(c.WorkerTimeout, contract.WorkerTimeout)
	c.Poll = cmp.Or(c.Poll, time.Second)
}

// Queue assigns tasks to workers and stores their results.
type Queue struct {
	db      *store.DB
	bus     *bus.Conn
	log     *slog.Logger
	cfg     Config
	metrics *metrics
	waiters *waiters

	followers followers
	// open is the last count of the open tasks.
	open atomic.Pointer[[]openTasks]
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
func New(db *store.DB, conn *bus.Conn, cfg Config, log *slog.Logger, registry prometheus.Registerer) *Queue {
	cfg.setDefaults()
	return &Queue{
		db: db, bus: conn, log: log, cfg: cfg, metrics: newMetrics(registry), waiters: newWaiters(),
		followers: followers{all: make(map[*follower]struct{})},
	}
}

// WorkerTimeout returns Config.WorkerTimeout.
func (q *Queue) WorkerTimeout() time.Duration { return q.cfg.WorkerTimeout }

// Timer returns Config.Timer.
func (q *Queue) Timer() clock.Timer { return q.cfg.Timer }

// Poll returns Config.Poll.
func (q *Queue) Poll() time.Duration { return q.cfg.Poll }
