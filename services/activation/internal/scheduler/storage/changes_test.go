package storage

import (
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

func (q *testQueue) exec(t *testing.T, sql string, args ...any) {
	t.Helper()
	_, err := q.db.Exec(t.Context(), sql, args...)
	require.NoError(t, err)
}

// smeshes gives an identity a step and options.
func (q *testQueue) smeshes(t *testing.T, n byte, units uint32, shrink bool) {
	t.Helper()
	id := node(n)
	q.exec(t, "INSERT INTO steps (node_id, name, step) VALUES ($1, '', 'proving') ON CONFLICT DO NOTHING", id[:])
	q.exec(t, `INSERT INTO identity_options (node_id, key_file, units, placement, shrink) VALUES ($1, '', $2, '', $3)
		ON CONFLICT (node_id) DO UPDATE SET units = $2, shrink = $3`, id[:], units, shrink)
}

func (q *testQueue) publish(t *testing.T, identities ...byte) {
	t.Helper()
	for _, n := range identities {
		id := node(n)
		q.exec(t, `INSERT INTO atxs (seq, id, publish_epoch, node_id, coinbase, weight, base_height, tick_count,
			sequence, vrf_nonce, effective_units, received, validity, version)
			VALUES ($1, $2, 1, $2, $3, 0, 0, 0, 0, 0, 1, 0, 0, 1)`, int64(n), id[:], make([]byte, 24))
	}
}

// changes reconciles with a node's default size, and has the worker of some disks take the tasks.
func (q *testQueue) changes(t *testing.T, units uint32, places ...string) []*claim {
	t.Helper()
	require.NoError(t, q.Reconcile(t.Context(), &Requests{
		Held: []wire.NodeID{node(1), node(2), node(3)}, Units: units,
	}))
	return q.takeAll(t, contract.PostInit, 9, places...)
}

func (q *testQueue) stored(t *testing.T, n byte) (disk string, units uint32) {
	t.Helper()
	id := node(n)
	require.NoError(t, q.db.QueryRow(t.Context(), `SELECT d.place, s.units FROM post_data AS s
		JOIN disks AS d ON d.name = s.disk WHERE node_id = $1 AND complete`, id[:]).Scan(&disk, &units))
	return disk, units
}

func TestReconcile_GrowsAfterTheFirstATXWithinTheFreeSpace(t *testing.T) {
	q := queue(t, patient)
	q.mount(t, "w:a", contract.DiskStatus{FreeForData: 3 * unit}, data(1), data(2), data(9))
	for _, n := range []byte{1, 2, 9} {
		q.smeshes(t, n, 0, false)
	}
	require.Empty(t, q.changes(t, 3, "w:a"), "the initial proof has the old size")
	q.publish(t, 1, 2, 9)
	require.Empty(t, q.changes(t, 1, "w:a"))
	first := q.changes(t, 3, "w:a")
	require.Len(t, first, 1, "the disk has free space for one")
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
	q := queue(t, patient)
	q.mount(t, "w:a", contract.DiskStatus{}, sized(1, 4), sized(2, 4))
	q.smeshes(t, 1, 2, false)
	q.smeshes(t, 2, 0, true)
	q.publish(t, 1, 2)
	require.Empty(t, q.changes(t, 1, "w:a"))
	require.InDelta(t, 1, testutil.ToFloat64(q.otherSize), 0)
	q.smeshes(t, 1, 2, true)
	q.exec(t, "UPDATE post_data SET proved_by = 'the disk from which it was moved by hand'")
	tasks := q.changes(t, 1, "w:a")
	require.Len(t, tasks, 1)
	require.Positive(t, tasks[0].Deletable)
	require.NoError(t, q.Finish(t.Context(), done(tasks[0], new(sized(1, 2)))))
	_, units := q.stored(t, 1)
	require.EqualValues(t, 2, units)
}

// growing returns a queue in which identity 1 grows from 2 to 9 units, and has the labels of 6.
func growing(t *testing.T, own, byDefault uint32) *testQueue {
	q, d := queue(t, patient), sized(1, 2)
	q.mount(t, "w:a", contract.DiskStatus{FreeForData: 9 * unit}, d)
	q.smeshes(t, 1, own, false)
	q.publish(t, 1)
	require.Len(t, q.changes(t, byDefault, "w:a"), 1)
	d.Growing, d.Files = 9, &contract.LabelFiles{Bytes: 6 * unit, Extent: 6 * unit}
	q.mount(t, "w:a", contract.DiskStatus{}, d)
	return q
}

// rests requires that no change is submitted, also once the worker of a cancelled one has stopped.
func (q *testQueue) rests(t *testing.T, why string) {
	t.Helper()
	for range 2 {
		require.Empty(t, q.changes(t, 1, "w:a"), why)
		q.advance(t, time.Hour, "w", "v")
	}
}

func TestReconcile_LabelsOfAGrowthNeedAConfirmation(t *testing.T) {
	for _, units := range []uint32{1, 2, 4} {
		q, excess := growing(t, 9, 1), uint64(6-units)*unit
		q.smeshes(t, 1, units, false)
		q.rests(t, "nothing is confirmed")
		q.smeshes(t, 1, units, true)
		q.rests(t, "only whole units are confirmed")
		q.exec(t, "UPDATE identity_options SET deletable = $1", excess-1)
		q.rests(t, "fewer bytes are confirmed")
		require.InDelta(t, 1, testutil.ToFloat64(q.otherSize), 0)
		q.exec(t, "UPDATE identity_options SET deletable = $1", excess)
		task := q.changes(t, 1, "w:a")[0]
		require.Equal(t, excess, task.Deletable)
		require.NoError(t, q.Finish(t.Context(), done(task, new(sized(1, units)))))
		q.mount(t, "w:a", contract.DiskStatus{}, sized(1, 6))
		q.rests(t, "a confirmation is used once")
	}
}

func TestReconcile_GrowthThatNobodyWithdrewIsKept(t *testing.T) {
	growing(t, 0, 9).rests(t, "the setting is gone")
	q := growing(t, 9, 1)
	q.exec(t, "DELETE FROM tasks; DELETE FROM atxs")
	q.rests(t, "a new database lacks the ATX")
	q.smeshes(t, 1, 0, false)
	q.publish(t, 1)
	q.rests(t, "a new database lacks the request")
	q.smeshes(t, 1, 9, false)
	require.EqualValues(t, 9, q.changes(t, 1, "w:a")[0].initInput(t).Units)
}

// sample has the due sample of a disk succeed.
func (q *testQueue) sample(t *testing.T, place string) {
	t.Helper()
	task := q.takeAll(t, contract.PostCheck, 1, place)[0]
	require.NoError(t, q.Finish(t.Context(), done(task, &contract.PostData{Node: task.Node})))
}

func TestReconcile_LargerCopyIsUsedAfterATrial(t *testing.T) {
	q := growing(t, 9, 1)
	q.exec(t, "UPDATE copies SET preferred = true, has_proved = true")
	q.mount(t, "v:b", contract.DiskStatus{}, sized(1, 9))
	q.sample(t, "v:b")
	require.True(t, q.plan(t).OpenInit().Running, "a claim does not stop the growth")
	require.Empty(t, q.plan(t).Work.Source)
	disk, _ := q.stored(t, 1)
	require.Equal(t, "w:a", disk, "a worker's word is not enough")
	trial := q.takeAll(t, contract.PostProve, 1, "v:b")[0]
	require.NoError(t, q.Finish(t.Context(), done(trial, proofOf(sized(1, 9), 1))))
	disk, _ = q.stored(t, 1)
	require.Equal(t, "v:b", disk)
	q.rests(t, "its labels are not computed again")
}

// draining returns a queue in which w:a, the disk that has proved last for identity 1, is drained.
func draining(t *testing.T, nearRoom uint64) *testQueue {
	q := queue(t, patient)
	q.mount(t, "w:a", contract.DiskStatus{FreeForData: 9 * unit}, data(1))
	q.mount(t, "w:b", contract.DiskStatus{FreeForData: nearRoom}, data(2))
	q.mount(t, "v:c", contract.DiskStatus{FreeForData: 9 * unit})
	q.smeshes(t, 1, 0, false)
	_, err := q.Report(t.Context(), worker("w"), contract.ReportRequest{})
	require.NoError(t, err)
	q.exec(t, "UPDATE copies SET preferred = true, has_proved = true")
	require.NoError(t, q.Drain(t.Context(), contract.DrainRequest{Disks: []string{contract.DiskName("w:a")}}))
	return q
}

func TestDrain_CopiesWithinTheMachine(t *testing.T) {
	q := draining(t, unit)
	require.Empty(t, q.changes(t, 1, "v:c"))
	move := q.changes(t, 1, "w:a", "w:b")[0]
	require.Equal(t, "w:b", move.disk)
	require.Equal(t, contract.DiskName("w:a"), move.SourceDisk)

	_, err := q.Submit(t.Context(), contract.PostProve, node(1), challenge(1), time.Hour, false)
	require.NoError(t, err)
	proof := q.takeAll(t, contract.PostProve, 1, "w:a", "w:b")[0]
	require.Equal(t, "w:a", proof.disk)
	require.NoError(t, q.Finish(t.Context(), done(move, new(data(1)))))
	q.sample(t, "w:b")
	require.Empty(t, q.changes(t, 1, "w:a", "w:b"))
	result := &contract.PostProveResult{Post: wire.PostV1{Indices: []byte{1}}, Data: data(1)}
	require.NoError(t, q.Finish(t.Context(), done(proof, result)), "a proof is not interrupted")

	q.mount(t, "w:b", contract.DiskStatus{}, data(1), data(2))
	q.mount(t, "w:a", contract.DiskStatus{FreeForData: 9 * unit}, data(1))
	disk, _ := q.stored(t, 1)
	require.Equal(t, "w:b", disk, "the old copy is not used")
	// After a restart, the drained disk may be announced first.
	q.exec(t, "DELETE FROM workers; UPDATE disks SET worker = 'the last process'")
	q.mount(t, "w:a", contract.DiskStatus{FreeForData: 9 * unit}, data(1))
	disk, _ = q.stored(t, 1)
	require.Equal(t, "w:b", disk)
	require.Empty(t, q.changes(t, 1, "w:a", "w:b"))
	q.submitInit(t, 3, contract.PostInitInput{Units: 1}, time.Time{})
	require.Empty(t, q.changes(t, 1, "w:a", "w:b"), "the drained disk has no free space")
}

func TestDrain_WaitsForAProofThatWaitsForItsDisk(t *testing.T) {
	q := draining(t, unit)
	move := q.changes(t, 1, "w:a", "w:b")[0]
	_, err := q.Submit(t.Context(), contract.PostProve, node(1), challenge(1), time.Hour, false)
	require.NoError(t, err)
	proofs := q.takeAll(t, contract.PostProve, 1, "w:a", "w:b")
	require.Len(t, proofs, 1)
	q.advance(t, 2*time.Minute, "w")
	unchanged := contract.Heartbeat{ID: proofs[0].ID, Attempt: proofs[0].Attempt}
	_, err = q.Renew(t.Context(), worker("w").Process(), []contract.Heartbeat{unchanged})
	require.NoError(t, err)
	require.NoError(t, q.Finish(t.Context(), done(move, new(data(1)))))
	q.sample(t, "w:b")
	require.Empty(t, q.changes(t, 1, "w:a", "w:b"))
	var open int
	err = q.db.QueryRow(t.Context(), "SELECT count(*) FROM tasks WHERE kind = 'PostInit' AND state = 'waiting'").
		Scan(&open)
	require.NoError(t, err)
	require.Zero(t, open, "the move is not submitted again")

	q.exec(t, "UPDATE tasks SET state = 'waiting', result = NULL, ended_at = NULL WHERE kind = 'PostInit'")
	require.Empty(t, q.changes(t, 1, "w:a", "w:b"), "nor is one taken")
	q.advance(t, 2*time.Minute, "w")
	require.Empty(t, q.changes(t, 1, "w:a", "w:b"))
	require.Len(t, q.takeAll(t, contract.PostProve, 1, "w:b"), 1, "the worker of the proof is lost")
}

func TestDrain_LeavesItsMachineIfItMust(t *testing.T) {
	for name, prepare := range map[string]func(*testQueue){
		"its machine is full": func(q *testQueue) { q.mount(t, "w:b", contract.DiskStatus{}, data(2)) },
		"it is dead":          func(q *testQueue) { q.mount(t, "w:a", contract.DiskStatus{Error: "dead"}) },
		"its machine is gone": func(q *testQueue) { q.advance(t, 2*time.Hour, "v") },
	} {
		q := draining(t, unit)
		prepare(q)
		q.confirmComputing(t, node(1))
		_, err := q.Submit(t.Context(), contract.PostProve, node(1), challenge(1), time.Hour, false)
		require.NoError(t, err)
		q.smeshes(t, 3, 0, false)
		q.exec(t, "UPDATE identity_options SET placement = 'v' WHERE node_id = $1", node(3))
		q.submitInit(t, 3, contract.PostInitInput{Units: 1}, q.clock.Now())
		tasks := q.changes(t, 1, "v:c")
		require.Len(t, tasks, 2, name)
		require.Equal(t, node(1), tasks[0].Node, "it precedes new identities")
		require.NoError(t, q.Finish(t.Context(), done(tasks[0], new(data(1)))))
		if name == "its machine is full" { // the old copy is used until then
			trial := q.takeAll(t, contract.PostProve, 9, "v:c")
			require.Len(t, trial, 1)
			require.Equal(t, "w:a", q.plan(t).Place, "another worker proves first")
			require.NoError(t, q.Finish(t.Context(), done(trial[0], proofOf(data(1), 1))))
			require.Equal(t, contract.TaskStateCompleted, q.submit(t, contract.PostProve, challenge(1)).State)
			q.submit(t, contract.PostProve, challenge(2))
		}
		require.Len(t, q.takeAll(t, contract.PostProve, 1, "v:c"), 1, name)
	}
}

func TestDrain_IsCancelled(t *testing.T) {
	q := draining(t, unit)
	move := q.changes(t, 1, "w:a", "w:b")[0]
	cancel := contract.DrainRequest{Disks: []string{contract.DiskName("w:a")}, Cancel: true}
	require.NoError(t, q.Drain(t.Context(), cancel))
	require.Error(t, q.Finish(t.Context(), done(move, new(data(1)))))
	q.advance(t, 24*time.Hour, "w", "v")
	require.Empty(t, q.changes(t, 1, "w:a", "w:b"))
	disk, _ := q.stored(t, 1)
	require.Equal(t, "w:a", disk)
}
