package tasks

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// eventInvalid counts results that were refused.
const eventInvalid = "invalid"

type metrics struct {
	ended *prometheus.CounterVec
	open  *prometheus.GaugeVec
	age   *prometheus.GaugeVec
	done  *prometheus.GaugeVec
	total *prometheus.GaugeVec
	lost  prometheus.Gauge
	// larger is set by Reconcile.
	larger prometheus.Gauge
}

func newMetrics(r prometheus.Registerer) *metrics {
	m := &metrics{
		ended: metric.CounterVec(r, "smeshery_activation_tasks_total",
			"Events of tasks: taken, done, failed, retry, invalid (its result), lost (its worker), late.",
			"kind", "event"),
		open: metric.GaugeVec(r, "smeshery_activation_tasks_open", "Tasks that are waiting or running.",
			"kind", "state"),
		age: metric.GaugeVec(r, "smeshery_activation_tasks_oldest_seconds",
			"Age of the oldest task that is waiting or running.", "kind", "state"),
		done: metric.GaugeVec(r, "smeshery_activation_tasks_done_units",
			"Progress of open tasks, in labels or in bytes to read for proofs.", "kind"),
		total: metric.GaugeVec(r, "smeshery_activation_tasks_total_units",
			"Size of open tasks that have started, in the same units.", "kind"),
		lost: metric.Gauge(r, "smeshery_activation_post_data_unavailable",
			"Identities whose PoST data is missing or damaged."),
		larger: metric.Gauge(r, "smeshery_activation_post_data_other_size",
			"Identities whose PoST data is larger than requested or smaller than before, and waits for a choice."),
	}
	for _, kind := range contract.TaskKinds() {
		for _, event := range []string{"taken", "done", "failed", "retry", eventInvalid, "lost", "late"} {
			m.ended.WithLabelValues(kind.String(), event)
		}
	}
	return m
}

// count updates the gauges of the queue.
func (q *Queue) count(ctx context.Context) error {
	type key struct {
		Kind  contract.TaskKind
		State contract.TaskState
	}
	type counts struct {
		key
		Open, Age, Done, Total float64
	}
	open := make(map[key]counts)
	err := store.Query[counts](ctx, q.db, statement("counts")).Each(func(c counts) { open[c.key] = c })
	if err != nil {
		return err
	}
	for _, kind := range contract.TaskKinds() {
		waiting := open[key{kind, contract.TaskStateWaiting}]
		running := open[key{kind, contract.TaskStateRunning}]
		q.metrics.done.WithLabelValues(kind.String()).Set(waiting.Done + running.Done)
		q.metrics.total.WithLabelValues(kind.String()).Set(waiting.Total + running.Total)
		for state, c := range map[string]counts{"waiting": waiting, "running": running} {
			q.metrics.open.WithLabelValues(kind.String(), state).Set(c.Open)
			q.metrics.age.WithLabelValues(kind.String(), state).Set(c.Age)
		}
	}
	q.empty.Store(len(open) == 0)
	lost, err := store.Query[float64](ctx, q.db, statement("unavailable")).One()
	if err != nil {
		return err
	}
	q.metrics.lost.Set(lost)
	return nil
}
