package tasks

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/contract"
	"github.com/smeshery/smeshery/pkg/store"
	read "github.com/smeshery/smeshery/pkg/store/read/activation"
)

func TestHeartbeat_SpeedLeavesOutEarlierWork(t *testing.T) {
	q := queue(t, Config{})
	_, err := q.Submit(t.Context(), contract.PostInit, node(1), []byte{1}, 0, false)
	require.NoError(t, err)
	task := q.takeOne(t, "w", "disk", contract.PostInit)
	speedAnHourLater := func(labels uint64) float64 {
		_, e1 := q.db.Exec(t.Context(), "UPDATE tasks SET measured_at = measured_at - interval '1 hour'")
		_, e2 := q.Heartbeat(t.Context(), []contract.Heartbeat{{ID: task.ID, Attempt: task.Attempt, Done: labels, Total: 1e9}})
		rows, e3 := read.RecentTasks(t.Context(), q.db)
		require.NoError(t, errors.Join(e1, e2, e3))
		return rows[0].PerSecond
	}
	require.Zero(t, speedAnHourLater(0))
	require.Zero(t, speedAnHourLater(5e8), "it resumes")
	require.InDelta(t, 100, speedAnHourLater(5e8+360_000), 2)
	require.Zero(t, speedAnHourLater(1), "another pass")
}

func TestReportWorker_RetainsOnlyLostWorkers(t *testing.T) {
	q := queue(t, Config{})
	report := func(r contract.WorkerReport) []string {
		_, e1 := q.db.Exec(t.Context(), "UPDATE workers SET seen = seen - interval '1 min'")
		_, e2 := q.ReportWorker(t.Context(), r)
		rows, e3 := read.Workers(t.Context(), q.db)
		require.NoError(t, errors.Join(e1, e2, e3))
		return store.Column(rows, func(w *read.Worker) string { return w.Name })
	}
	report(contract.WorkerReport{Name: "lost", Place: "a"})
	report(contract.WorkerReport{Name: "crashed", Place: "b"})
	require.Equal(t, []string{"lost", "restarted"}, report(contract.WorkerReport{Name: "restarted", Place: "b"}))
	require.Equal(t, []string{"lost"}, report(contract.WorkerReport{Name: "restarted", Place: "b", Stopped: true}))
}

func TestStepHistory_RetainsFailureAfterRetry(t *testing.T) {
	q, id := queue(t, Config{}), node(1)
	_, err := q.db.Exec(t.Context(), "INSERT INTO steps (node_id, name, step, publish_epoch) VALUES ($1, 'a.key', 'registering', 3)", id[:])
	require.NoError(t, err)
	_, err = q.db.Exec(t.Context(), "UPDATE steps SET note = 'refused'; UPDATE steps SET note = ''; UPDATE steps SET step = 'proving', since = clock_timestamp()")
	require.NoError(t, err)
	steps, err := read.StepHistory(t.Context(), q.db, id, 3, 3)
	require.NoError(t, err)
	require.Equal(t, []string{"registering refused", "proving "}, store.Column(steps, func(s *read.PastStep) string { return string(s.Step) + " " + s.Failure }))
}
