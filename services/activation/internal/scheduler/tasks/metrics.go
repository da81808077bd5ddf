package tasks

import (
	"context"
	"fmt"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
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

func newMetrics(registry prometheus.Registerer) (*metrics, error) {
	m := &metrics{
		ended: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "smeshery_activation_tasks_total",
			Help: "Events of tasks: taken, done, failed, retry, invalid (its result), lost (its worker), late.",
		}, []string{"kind", "event"}),
		open: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "smeshery_activation_tasks_open", Help: "Tasks that are waiting or running.",
		}, []string{"kind", "state"}),
		age: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "smeshery_activation_tasks_oldest_seconds",
			Help: "Age of the oldest task that is waiting or running.",
		}, []string{"kind", "state"}),
		done: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "smeshery_activation_tasks_done_units",
			Help: "Progress of open tasks, in labels or in bytes to read for proofs.",
		}, []string{"kind"}),
		total: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "smeshery_activation_tasks_total_units",
			Help: "Size of open tasks that have started, in the same units.",
		}, []string{"kind"}),
		lost: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "smeshery_activation_post_data_unavailable",
			Help: "Identities whose PoST data is missing or damaged.",
		}),
		larger: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "smeshery_activation_post_data_other_size",
			Help: "Identities whose PoST data is larger than requested or smaller than before, and waits for a choice.",
		}),
	}
	for _, kind := range contract.TaskKinds() {
		for _, event := range []string{"taken", "done", "failed", "retry", eventInvalid, "lost", "late"} {
			m.ended.WithLabelValues(kind.String(), event)
		}
	}
	if registry == nil {
		return m, nil
	}
	for _, c := range []prometheus.Collector{m.ended, m.open, m.age, m.done, m.total, m.lost, m.larger} {
		if err := registry.Register(c); err != nil {
			return nil, fmt.Errorf("task metrics: %w", err)
		}
	}
	return m, nil
}

// count updates the gauges of the queue.
func (q *Queue) count(ctx context.Context) error {
	rows, err := q.db.Query(ctx, countsSQL)
	if err != nil {
		return fmt.Errorf("count tasks: %w", err)
	}
	type key struct {
		kind  contract.TaskKind
		state contract.TaskState
	}
	open, age := make(map[key]float64), make(map[key]float64)
	done, total := make(map[contract.TaskKind]float64), make(map[contract.TaskKind]float64)
	for rows.Next() {
		var kind, state int16
		var n int64
		var oldest, did, all float64
		if err := rows.Scan(&kind, &state, &n, &oldest, &did, &all); err != nil {
			return fmt.Errorf("count tasks: %w", err)
		}
		k := key{contract.TaskKind(kind), contract.TaskState(state)}
		open[k], age[k] = float64(n), oldest
		done[k.kind] += did
		total[k.kind] += all
	}
	names := map[contract.TaskState]string{contract.TaskWaiting: "waiting", contract.TaskRunning: "running"}
	for _, kind := range contract.TaskKinds() {
		q.metrics.done.WithLabelValues(kind.String()).Set(done[kind])
		q.metrics.total.WithLabelValues(kind.String()).Set(total[kind])
		for state, name := range names {
			q.metrics.open.WithLabelValues(kind.String(), name).Set(open[key{kind, state}])
			q.metrics.age.WithLabelValues(kind.String(), name).Set(age[key{kind, state}])
		}
	}
	if err := rows.Err(); err != nil {
		return fmt.Errorf("count tasks: %w", err)
	}
	q.empty.Store(len(open) == 0)
	var lost float64
	if err := q.db.QueryRow(ctx, unavailableSQL).Scan(&lost); err != nil {
		return fmt.Errorf("count unavailable PoST data: %w", err)
	}
	q.metrics.lost.Set(lost)
	return nil
}
