package tasks

import (
	"context"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/wire"
)

func sized(n byte, units uint32) contract.PostData {
	d := data(n)
	d.Units = units
	return d
}

func (q *Queue) exec(t *testing.T, sql string, args ...any) {
	t.Helper()
	_, err := q.db.Exec(t.Context(), sql, args...)
	require.NoError(t, err)
}

// smeshes gives an identity a step and options.
func (q *Queue) smeshes(t *testing.T, n byte, units uint32, shrink bool) {
	t.Helper()
	id := node(n)
	q.exec(t, "INSERT INTO steps (node_id, name, step) VALUES ($1, '', 'proving') ON CONFLICT DO NOTHING", id[:])
	q.exec(t, `INSERT INTO identity_options (node_id, key_file, units, placement, shrink) VALUES ($1, '', $2, '', $3)
		ON CONFLICT (node_id) DO UPDATE SET units = $2, shrink = $3`, id[:], units, shrink)
}

func (q *Queue) publish(t *testing.T, identities ...byte) {
	t.Helper()
	for _, n := range identities {
		id := node(n)
		q.exec(t, `INSERT INTO atxs (seq, id, publish_epoch, node_id, coinbase, weight, base_height, tick_count,
			sequence, vrf_nonce, effective_units, received, validity, version)
			VALUES ($1, $2, 1, $2, $3, 0, 0, 0, 0, 0, 1, 0, 0, 1)`, int64(n), id[:], make([]byte, 24))
	}
}

// changes reconciles with a node's default size, and has the worker of some disks take the tasks.
func (q *Queue) changes(t *testing.T, units uint32, places ...string) []*claim {
	t.Helper()
	require.NoError(t, q.Reconcile(t.Context(), &Requests{
		Held: func(id wire.NodeID) bool { return id != node(9) }, Units: units,
		Registration: func(context.Context, wire.NodeID) (time.Time, error) { return time.Now(), nil },
	}))
	return q.takeAll(t, contract.PostInit, 9, places...)
}

func (q *Queue) stored(t *testing.T, n byte) (disk string, units uint32) {
	t.Helper()
	id := node(n)
	require.NoError(t, q.db.QueryRow(t.Context(), `SELECT d.place, s.units FROM post_data AS s
		JOIN disks AS d ON d.name = s.disk WHERE node_id = $1 AND complete`, id[:]).Scan(&disk, &units))
	return disk, units
}

func TestReconcile_GrowsAfterTheFirstATXWithinTheRoom(t *testing.T) {
	q := queue(t, Config{WorkerTimeout: time.Hour})
	q.mount(t, "w:a", contract.DiskStatus{Room: 3 * unit}, data(1), data(2), data(9))
	for _, n := range []byte{1, 2, 9} {
		q.smeshes(t, n, 0, false)
	}
	require.Empty(t, q.changes(t, 3, "w:a"), "the initial proof has the old size")
	q.publish(t, 1, 2, 9)
	require.Empty(t, q.changes(t, 1, "w:a"))
	first := q.changes(t, 3, "w:a")
	require.Len(t, first, 1, "the disk has room for one")
	require.EqualValues(t, 3, first[0].initInput(t).Units)

	_, err := q.Submit(t.Context(), contract.PostProve, node(1), challenge(1), time.Hour, false)
	require.NoError(t, err)
	proof := q.takeAll(t, contract.PostProve, 1, "w:a")[0]
	require.NoError(t, q.Finish(t.Context(), first[0].end(contract.TaskRetry, "it is being proved")))
	require.Empty(t, q.changes(t, 3, "w:a"), "the size does not change during a proof")
	result := &contract.PostProveResult{Post: wire.PostV1{Indices: []byte{1}}, Data: data(1)}
	require.NoError(t, q.Finish(t.Context(), done(proof, result)))

	require.NoError(t, q.Finish(t.Context(), done(q.changes(t, 3, "w:a")[0], new(sized(1, 3)))))
	_, units := q.stored(t, 1)
	require.EqualValues(t, 3, units)
	require.Empty(t, q.changes(t, 3, "w:a"))
}

func TestReconcile_ShrinksOnlyWithAConfirmation(t *testing.T) {
	q := queue(t, Config{WorkerTimeout: time.Hour})
	q.mount(t, "w:a", contract.DiskStatus{}, sized(1, 4), sized(2, 4))
	q.smeshes(t, 1, 2, false)
	q.smeshes(t, 2, 0, true)
	q.publish(t, 1, 2)
	require.Empty(t, q.changes(t, 1, "w:a"))
	require.InDelta(t, 1, testutil.ToFloat64(q.metrics.larger), 0)
	q.smeshes(t, 1, 2, true)
	q.exec(t, "UPDATE post_data SET proved_by = 'the disk from which it was moved by hand'")
	tasks := q.changes(t, 1, "w:a")
	require.Len(t, tasks, 1)
	require.True(t, tasks[0].initInput(t).Shrink)
	require.NoError(t, q.Finish(t.Context(), done(tasks[0], new(sized(1, 2)))))
	_, units := q.stored(t, 1)
	require.EqualValues(t, 2, units)
}

func TestReconcile_WithdrawnGrowthIsCleanedUp(t *testing.T) {
	q := queue(t, Config{WorkerTimeout: time.Hour})
	q.mount(t, "w:a", contract.DiskStatus{Room: 9 * unit}, data(1))
	q.smeshes(t, 1, 5, false)
	q.publish(t, 1)
	require.Len(t, q.changes(t, 1, "w:a"), 1)
	q.smeshes(t, 1, 1, false)
	for range 2 {
		require.Empty(t, q.changes(t, 1, "w:a"), "its worker must stop first")
	}
	q.exec(t, "UPDATE tasks SET ended_at = ended_at - interval '1 hour'")
	task := q.changes(t, 1, "w:a")[0]
	require.Equal(t, contract.PostInitInput{Commitment: wire.ATXID{2}, Units: 1, Rank: task.initInput(t).Rank},
		task.initInput(t))
	require.NoError(t, q.Finish(t.Context(), done(task, new(data(1)))))
	require.Empty(t, q.changes(t, 1, "w:a"))
}

func TestReconcile_GrowthThatNobodyWithdrewIsRetained(t *testing.T) {
	growing := func() (*Queue, *claim) {
		q := queue(t, Config{WorkerTimeout: time.Hour})
		q.mount(t, "w:a", contract.DiskStatus{Room: 9 * unit}, sized(1, 2))
		q.smeshes(t, 1, 4, false)
		q.publish(t, 1)
		return q, q.changes(t, 1, "w:a")[0]
	}
	idle := func(q *Queue, why string) {
		for range 2 {
			require.Empty(t, q.changes(t, 1, "w:a"), why)
			q.exec(t, "UPDATE tasks SET ended_at = ended_at - interval '1 hour'")
		}
	}
	q, task := growing()
	q.smeshes(t, 1, 1, false)
	idle(q, "fewer units are not confirmed")
	require.NoError(t, q.Finish(t.Context(), done(task, new(sized(1, 4)))))

	q, _ = growing()
	q.exec(t, "DELETE FROM tasks; DELETE FROM atxs")
	idle(q, "a new database lacks the ATX")
	q.smeshes(t, 1, 0, false)
	q.publish(t, 1)
	idle(q, "a new database lacks the request")
	q.smeshes(t, 1, 4, false)
	require.EqualValues(t, 4, q.changes(t, 1, "w:a")[0].initInput(t).Units)
}

// draining returns a queue in which w:a, the disk that has proved last for identity 1, is drained.
func draining(t *testing.T, nearRoom uint64) *Queue {
	q := queue(t, Config{WorkerTimeout: time.Hour})
	q.mount(t, "w:a", contract.DiskStatus{Room: 9 * unit}, data(1))
	q.mount(t, "w:b", contract.DiskStatus{Room: nearRoom}, data(2))
	q.mount(t, "v:c", contract.DiskStatus{Room: 9 * unit})
	q.smeshes(t, 1, 0, false)
	_, err := q.ReportWorker(t.Context(), contract.ReportRequest{Worker: worker("w")})
	require.NoError(t, err)
	q.exec(t, "UPDATE workers SET seen = seen + interval '1 hour'; UPDATE post_data SET proved_by = disk")
	require.NoError(t, q.Drain(t.Context(), contract.DrainRequest{Disk: contract.DiskName("w:a")}))
	return q
}

func TestDrain_CopiesWithinTheMachine(t *testing.T) {
	q := draining(t, unit)
	require.Empty(t, q.changes(t, 1, "v:c"))
	move := q.changes(t, 1, "w:a", "w:b")[0]
	require.Equal(t, "w:b", move.disk)
	require.Equal(t, contract.DiskName("w:a"), move.initInput(t).Source)

	_, err := q.Submit(t.Context(), contract.PostProve, node(1), challenge(1), time.Hour, false)
	require.NoError(t, err)
	proof := q.takeAll(t, contract.PostProve, 1, "w:a", "w:b")[0]
	require.Equal(t, "w:a", proof.disk)
	require.NoError(t, q.Finish(t.Context(), done(move, new(data(1)))))
	require.Empty(t, q.changes(t, 1, "w:a", "w:b"))
	result := &contract.PostProveResult{Post: wire.PostV1{Indices: []byte{1}}, Data: data(1)}
	require.NoError(t, q.Finish(t.Context(), done(proof, result)), "a proof is not interrupted")

	q.mount(t, "w:b", contract.DiskStatus{}, data(1), data(2))
	q.mount(t, "w:a", contract.DiskStatus{Room: 9 * unit}, data(1))
	disk, _ := q.stored(t, 1)
	require.Equal(t, "w:b", disk, "the old copy is not used")
	// After a restart, the drained disk may be announced first.
	q.exec(t, "DELETE FROM workers; UPDATE disks SET worker = 'the last process'")
	q.mount(t, "w:a", contract.DiskStatus{Room: 9 * unit}, data(1))
	disk, _ = q.stored(t, 1)
	require.Equal(t, "w:b", disk)
	require.Empty(t, q.changes(t, 1, "w:a", "w:b"))
	q.submitInit(t, 3, contract.PostInitInput{Units: 1}, time.Time{})
	require.Empty(t, q.changes(t, 1, "w:a", "w:b"), "the drained disk has no room")
}

func TestDrain_WaitsForAProofThatWaitsForItsDisk(t *testing.T) {
	q := draining(t, unit)
	move := q.changes(t, 1, "w:a", "w:b")[0]
	_, err := q.Submit(t.Context(), contract.PostProve, node(1), challenge(1), time.Hour, false)
	require.NoError(t, err)
	require.Len(t, q.takeAll(t, contract.PostProve, 1, "w:a", "w:b"), 1)
	q.exec(t, `UPDATE tasks SET heartbeat = heartbeat - interval '2 min' WHERE kind = 2;
		INSERT INTO held_proofs SELECT worker, ARRAY[id], now() + interval '1 hour' FROM tasks WHERE kind = 2`)
	require.NoError(t, q.Finish(t.Context(), done(move, new(data(1)))))
	require.Empty(t, q.changes(t, 1, "w:a", "w:b"))
	var open int
	err = q.db.QueryRow(t.Context(), "SELECT count(*) FROM tasks WHERE kind = 1 AND state = 1").Scan(&open)
	require.NoError(t, err)
	require.Zero(t, open, "the move is not submitted again")

	q.exec(t, "UPDATE tasks SET state = 1, result = NULL, ended_at = NULL WHERE kind = 1")
	require.Empty(t, q.changes(t, 1, "w:a", "w:b"), "nor is one taken")
	q.exec(t, "DELETE FROM held_proofs")
	require.Len(t, q.changes(t, 1, "w:a", "w:b"), 1, "the worker of the proof is lost")
}

func TestDrain_InitializesWhatCannotBeCopied(t *testing.T) {
	for name, prepare := range map[string]func(*Queue){
		"its machine is full": func(q *Queue) { q.mount(t, "w:b", contract.DiskStatus{}, data(2)) },
		"it is dead":          func(q *Queue) { q.mount(t, "w:a", contract.DiskStatus{Error: "dead"}) },
		"its machine is gone": func(q *Queue) {
			q.exec(t, "DELETE FROM workers; UPDATE disks SET seen = seen - interval '2 hours' WHERE place LIKE 'w:%'")
		},
	} {
		q := draining(t, unit)
		prepare(q)
		_, err := q.Submit(t.Context(), contract.PostProve, node(1), challenge(1), time.Hour, false)
		require.NoError(t, err)
		q.submitInit(t, 3, contract.PostInitInput{Units: 1}, time.Now())
		tasks := q.changes(t, 1, "v:c")
		require.Len(t, tasks, 2, name)
		require.Equal(t, node(1), tasks[0].Node, "it precedes new identities")
		require.NoError(t, q.Finish(t.Context(), done(tasks[0], new(data(1)))))
		require.Len(t, q.takeAll(t, contract.PostProve, 1, "v:c"), 1, name)
	}
}

func TestDrain_DisplacesAnOrdinaryInitialization(t *testing.T) {
	q := draining(t, 9*unit)
	// stops has the worker report that it is busy, and returns whether it is then told to stop a task.
	stops := func(c *claim) bool {
		require.Empty(t, q.takeAll(t, contract.PostInit, 0, "w:a", "w:b"))
		stop, err := q.Heartbeat(t.Context(), worker("w").Name(), []contract.Heartbeat{{ID: c.ID, Attempt: c.Attempt}})
		require.NoError(t, err)
		return len(stop) > 0
	}
	q.submitInit(t, 3, contract.PostInitInput{Units: 1}, time.Time{})
	q.submitInit(t, 4, contract.PostInitInput{Units: 1}, time.Time{})
	ordinary := q.takeAll(t, contract.PostInit, 1, "w:a", "w:b")[0]
	require.False(t, stops(ordinary))
	require.Empty(t, q.changes(t, 1, "w:a")) // it submits the move
	require.True(t, stops(ordinary))
	move := q.takeAll(t, contract.PostInit, 1, "w:a", "w:b")[0]
	require.Equal(t, node(1), move.Node)
	require.False(t, stops(move))
	require.NoError(t, q.Finish(t.Context(), done(move, new(data(1)))))
	require.Equal(t, ordinary.ID, q.takeAll(t, contract.PostInit, 1, "w:a", "w:b")[0].ID)
}

func TestDrain_IsCancelled(t *testing.T) {
	q := draining(t, unit)
	move := q.changes(t, 1, "w:a", "w:b")[0]
	require.NoError(t, q.Drain(t.Context(), contract.DrainRequest{Disk: contract.DiskName("w:a"), Cancel: true}))
	require.Error(t, q.Finish(t.Context(), done(move, new(data(1)))))
	q.exec(t, "UPDATE tasks SET ended_at = ended_at - interval '1 day'")
	require.Empty(t, q.changes(t, 1, "w:a", "w:b"))
	disk, _ := q.stored(t, 1)
	require.Equal(t, "w:a", disk)
}
