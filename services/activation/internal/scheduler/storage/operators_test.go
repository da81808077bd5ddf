package storage

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
)

func TestHeartbeat_SpeedLeavesOutEarlierWork(t *testing.T) {
	q := queue(t, Config{})
	_, err := q.Submit(t.Context(), contract.PostInit, node(1), nil, 0, false)
	require.NoError(t, err)
	task := q.takeOne(t, "w", "disk", contract.PostInit)
	speedAnHourLater := func(labels uint64) float64 {
		q.clock.Advance(time.Hour)
		_, e1 := q.Renew(t.Context(), task.worker.Process(), []contract.Heartbeat{
			{ID: task.ID, Attempt: task.Attempt, Done: labels, Total: 1e9},
		})
		rows, e2 := read.RecentTasks(t.Context(), q.db)
		require.NoError(t, errors.Join(e1, e2))
		return rows[0].PerSecond
	}
	require.Zero(t, speedAnHourLater(0))
	require.Zero(t, speedAnHourLater(5e8), "it resumes")
	require.InDelta(t, 100, speedAnHourLater(5e8+360_000), 2)
	require.Zero(t, speedAnHourLater(1), "another pass")
}

func TestReportWorker_KeepsOnlyLostWorkers(t *testing.T) {
	q := queue(t, Config{})
	labels := make(map[string]string)
	report := func(r contract.WorkerReport) []string {
		q.clock.Advance(time.Minute)
		process := contract.Worker{Name: r.Place, Secret: r.Name}
		labels[process.Process()] = r.Name
		_, e1 := q.Report(t.Context(), process, contract.ReportRequest{Idle: r.IdleKinds, Stopped: r.Stopped})
		rows, e2 := read.Workers(t.Context(), q.db)
		require.NoError(t, errors.Join(e1, e2))
		require.Equal(t, contract.TaskKinds(), rows[0].IdleKinds)
		return slicesx.Map(rows, func(w *read.Worker) string { return labels[w.Name] })
	}
	report(contract.WorkerReport{Name: "lost", Place: "a", IdleKinds: contract.TaskKinds()})
	report(contract.WorkerReport{Name: "crashed", Place: "b"})
	require.Equal(t, []string{"lost", "restarted"}, report(contract.WorkerReport{Name: "restarted", Place: "b"}))
	require.Equal(t, []string{"lost"}, report(contract.WorkerReport{Name: "restarted", Place: "b", Stopped: true}))
}

func TestReportWorker_KeepsTheAddressOfAStoppedWorkerUntilItsDisksHaveAnother(t *testing.T) {
	q := queue(t, Config{})
	stopped := func() []read.Worker {
		rows, err := read.StoppedWorkers(t.Context(), q.db)
		require.NoError(t, err)
		return rows
	}
	_, err := q.db.Exec(t.Context(),
		"INSERT INTO disks (name, place, worker) VALUES ('1', 'a:d1', $1), ('2', 'a:d2', $1)", worker("a").Process())
	require.NoError(t, err)
	require.Empty(t, stopped())

	server := contract.LabelServer{Addresses: []string{"192.0.2.1:61000"}, Key: worker("a").Key}
	_, err = q.Report(t.Context(), worker("a"), contract.ReportRequest{Stopped: true, CopyAddresses: server.Addresses})
	require.NoError(t, err)
	require.Len(t, stopped(), 1)
	require.Equal(t, server, stopped()[0].LabelServer)

	_, err = q.db.Exec(t.Context(), "UPDATE disks SET worker = 'new'")
	require.NoError(t, err)
	require.Empty(t, stopped())
}

func TestStepHistory_KeepsFailureAfterRetry(t *testing.T) {
	q, id := queue(t, Config{}), node(1)
	_, err := q.db.Exec(t.Context(),
		"INSERT INTO steps (node_id, name, step, publish_epoch) VALUES ($1, 'a.key', 'registering', 3)", id[:])
	require.NoError(t, err)
	q.clock.Advance(time.Second)
	_, err = q.db.Exec(t.Context(), "UPDATE steps SET message = 'refused'; UPDATE steps SET message = ''; "+
		"UPDATE steps SET step = 'proving', since = clock.now()")
	require.NoError(t, err)
	steps, err := read.StepHistory(t.Context(), q.db, id, 3, 3)
	require.NoError(t, err)
	require.Equal(t, []string{"registering refused", "proving "}, slicesx.Map(steps, func(s *read.PastStep) string {
		return string(s.Step) + " " + s.Failure
	}))
}

func TestCheckData_SmallSampleClearsNoFailure(t *testing.T) {
	q, half := queue(t, Config{}), &contract.PostCheckInput{PerMillion: 500_000}
	_, e1 := q.Submit(t.Context(), contract.PostCheck, node(1), protobuf.MustMarshal(half), 0, true)
	_, e2 := q.db.Exec(t.Context(), "UPDATE tasks SET state = 'failed', error = 'altered', ended_at = clock.now()")
	require.NoError(t, errors.Join(e1, e2))
	require.ErrorContains(t, q.CheckData(t.Context(), node(1), &contract.PostCheckInput{PerMillion: 10}),
		"50% check failed")
	require.NoError(t, q.mayReplaceCheck(t.Context(), node(1), half))
}

func TestMissedEpoch_IsRecordedUntilTheNextATX(t *testing.T) {
	q, id := queue(t, Config{}), node(1)
	_, err := q.db.Exec(t.Context(),
		"INSERT INTO steps (node_id, name, step, publish_epoch) VALUES ($1, 'a.key', 'registering', 0)", id[:])
	require.NoError(t, err)
	workOn := func(publish int) (missed []int) {
		_, e1 := q.db.Exec(t.Context(), "UPDATE steps SET publish_epoch = $1", publish)
		e2 := q.db.QueryRow(t.Context(), "SELECT array_agg(epoch) FROM missed_epochs").Scan(&missed)
		require.NoError(t, errors.Join(e1, e2))
		return missed
	}
	require.Empty(t, workOn(3), "a new identity")
	require.Equal(t, []int{4}, workOn(4))
	_, err = q.db.Exec(t.Context(), "INSERT INTO merged_posts VALUES (1, 0, 1, 4, 0, $1, $1)", id[:])
	require.NoError(t, err)
	require.Empty(t, workOn(5))
	require.Empty(t, workOn(0), "a restart")
	require.Equal(t, []int{7}, workOn(7))
}
