package tasks

import (
	"context"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// Event is something that happens to a task, as the metrics name it.
type Event string

// The events.
const (
	eventTaken   Event = "taken"
	EventDone    Event = "done"
	EventFailed  Event = "failed"
	EventRetry   Event = "retry"
	EventInvalid Event = "invalid"
	eventLost    Event = "lost"
	eventLate    Event = "late"
)

type metrics struct {
	events *prometheus.CounterVec
	open   *prometheus.GaugeVec
	age    *prometheus.GaugeVec
	done   *prometheus.GaugeVec
	total  *prometheus.GaugeVec
}

func newMetrics(r prometheus.Registerer) *metrics {
	m := &metrics{
		events: metric.CounterVec(r, "smeshery_activation_tasks_total",
			"Task events: taken, done, failed, retry, invalid (bad result), lost (worker lost), late.",
			"kind", "event"),
		open: metric.GaugeVec(r, "smeshery_activation_tasks_open", "Tasks that are queued or running.",
			"kind", "state"),
		age: metric.GaugeVec(r, "smeshery_activation_tasks_oldest_seconds",
			"Age of the oldest queued or running task.", "kind", "state"),
		done: metric.GaugeVec(r, "smeshery_activation_tasks_done_units",
			"Progress of unfinished tasks, in labels, or in bytes to read for proofs.", "kind"),
		total: metric.GaugeVec(r, "smeshery_activation_tasks_total_units",
			"Total size of unfinished tasks that have started, in the same units.", "kind"),
	}
	// Each series starts at 0, so that an alert sees its first event.
	all := []Event{eventTaken, EventDone, EventFailed, EventRetry, EventInvalid, eventLost, eventLate}
	for _, kind := range contract.TaskKinds() {
		for _, event := range all {
			m.events.WithLabelValues(kind.String(), string(event))
		}
	}
	return m
}

func (m *metrics) count(kind contract.TaskKind, what Event) {
	m.events.WithLabelValues(kind.String(), string(what)).Inc()
}

// Count counts an event in the metrics.
func (q *Queue) Count(kind contract.TaskKind, what Event) { q.metrics.count(kind, what) }

// openTasks sums up the open tasks of one kind in one state. Age is the age of the oldest task, in seconds.
type openTasks struct {
	Kind                   contract.TaskKind
	State                  contract.TaskState
	Open, Age, Done, Total float64
}

// setOpen sets the gauges of a kind. A state without tasks has no row, and gets zeros.
func (m *metrics) setOpen(kind contract.TaskKind, rows []openTasks) {
	byState := map[contract.TaskState]openTasks{contract.TaskStateWaiting: {}, contract.TaskStateRunning: {}}
	for _, row := range rows {
		if row.Kind == kind {
			byState[row.State] = row
		}
	}
	var done, total float64
	for state, row := range byState {
		m.open.WithLabelValues(kind.String(), string(state)).Set(row.Open)
		m.age.WithLabelValues(kind.String(), string(state)).Set(row.Age)
		done += row.Done
		total += row.Total
	}
	m.done.WithLabelValues(kind.String()).Set(done)
	m.total.WithLabelValues(kind.String()).Set(total)
}

// updateGauges counts the open tasks.
func (q *Queue) updateGauges(ctx context.Context) error {
	open, err := store.Query[openTasks](ctx, q.db, statement("count_open")).All()
	if err != nil {
		return err
	}
	for _, kind := range contract.TaskKinds() {
		q.metrics.setOpen(kind, open)
	}
	q.open.Store(&open)
	return nil
}

var errWorkerLost = errors.New("the worker stopped sending heartbeats while it had the task")

// reportWorker finds the tasks that end their worker again and again. Such a task has no error of its own.
func (q *Queue) reportWorker(kind contract.TaskKind, err error) {
	subject := contract.TaskTitle(kind.String()) + " keeps losing its worker"
	health.Of(q.log).Within(15*time.Minute).Attempt(health.TaskFailed, subject, err)
}
