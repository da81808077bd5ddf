package storage

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// countWrites returns a function that returns how many rows of tasks were written since its last call.
func (q *testQueue) countWrites(t *testing.T) func() int {
	versions := make(map[string]bool)
	return func() (written int) {
		rows, err := q.db.Query(t.Context(), "SELECT id || '/' || xmin FROM tasks")
		require.NoError(t, err)
		for rows.Next() {
			var version string
			require.NoError(t, rows.Scan(&version))
			if !versions[version] {
				versions[version] = true
				written++
			}
		}
		require.NoError(t, rows.Err())
		return written
	}
}

func (q *testQueue) openK2Pow(t *testing.T) (open int) {
	row := q.db.QueryRow(t.Context(),
		"SELECT count(*) FROM tasks WHERE kind = 'K2Pow' AND state IN ('waiting', 'running')")
	require.NoError(t, row.Scan(&open))
	return open
}

func TestRequestK2Pow_WritesOnlyChanges(t *testing.T) {
	q, solved := queue(t, Config{}), make(chan contract.K2PowSolution, 1)
	_, err := bus.Subscribe(t.Context(), q.bus, contract.K2PowSolved(), bus.Queue{Length: 4},
		func(_ context.Context, s contract.K2PowSolution) { solved <- s })
	require.NoError(t, err)
	woken := make(chan struct{}, 64)
	require.NoError(t, q.OnWork(t.Context(), contract.K2Pow, func() { woken <- struct{}{} }))
	q.announce(t, "prover", "a", data(1))
	q.submit(t, contract.PostProve, challenge(7))
	proof, writes := q.takeOne(t, "prover", "prover", contract.PostProve), q.countWrites(t)
	request := func(groups int) []contract.K2PowSolution {
		r := contract.K2PowRequest{Task: proof.ID}
		for group := range groups {
			r.Groups = append(r.Groups, byte(group))
		}
		reply, err := q.RequestK2Pow(t.Context(), proof.worker, r)
		require.NoError(t, err)
		return reply.Solutions
	}
	writes()
	require.Empty(t, request(18))
	require.Equal(t, 18, writes())
	<-woken
	require.Empty(t, request(18))
	require.Zero(t, writes())

	task := q.takeOne(t, "solver", "", contract.K2Pow)
	require.NoError(t, q.Finish(t.Context(), done(task, &contract.K2PowResult{Pow: 9})))
	expected := contract.K2PowSolution{Node: node(1), Challenge: [8]byte{7}, Group: 0, Pow: 9}
	require.Equal(t, expected, <-solved)
	require.Equal(t, []contract.K2PowSolution{expected}, request(17), "the prover has solved the last group")
	require.Equal(t, 2, writes())
	require.Equal(t, 16, q.openK2Pow(t))
	request(0)
	require.Zero(t, q.openK2Pow(t))
	request(3)
	require.Equal(t, 2, q.openK2Pow(t))
	require.NoError(t, q.Finish(t.Context(), done(proof, proofOf(data(1), 1))))
	require.Zero(t, q.openK2Pow(t), "k2pow workers are not kept for a proof that is done")
}

func TestHeartbeat_WritesOnlyProofsThatAdvance(t *testing.T) {
	q := queue(t, Config{})
	q.announce(t, "prover", "prover:a", data(1))
	var beats []contract.Heartbeat
	for n := range byte(16) {
		q.submit(t, contract.PostProve, challenge(n))
		task := q.takeOne(t, "prover", "prover", contract.PostProve)
		beats = append(beats, contract.Heartbeat{ID: task.ID, Attempt: task.Attempt})
	}
	q.advance(t, 2*contract.WorkerTimeout, "prover")
	writes := q.countWrites(t)
	writes()
	beats[0].Done = 1
	stop, err := q.Renew(t.Context(), worker("prover").Process(), beats[:15])
	require.NoError(t, err)
	require.Empty(t, stop)
	require.Equal(t, 1, writes())
	require.Equal(t, beats[15].ID, q.takeOne(t, "other", "prover", contract.PostProve).ID, "its reply was lost")
	require.Nil(t, q.takeOne(t, "other", "prover", contract.PostProve))
	q.advance(t, 2*contract.WorkerTimeout, "prover")
	require.Equal(t, beats[0].ID, q.takeOne(t, "other", "prover", contract.PostProve).ID)
	require.Equal(t, beats[1].ID, q.takeOne(t, "other", "prover", contract.PostProve).ID)
}

// requestK2Pows requests the first nonce groups of a proof.
func (q *testQueue) requestK2Pows(t *testing.T, proof *claim, groups int) {
	request := contract.K2PowRequest{Task: proof.ID}
	for group := range groups {
		request.Groups = append(request.Groups, byte(group))
	}
	_, err := q.RequestK2Pow(t.Context(), proof.worker, request)
	require.NoError(t, err)
}

func (q *testQueue) startProof(t *testing.T, server string, d contract.PostData, input []byte) *claim {
	q.announce(t, server, server, d)
	_, err := q.Submit(t.Context(), contract.PostProve, d.Node, input, 12*time.Hour, false)
	require.NoError(t, err)
	return q.takeOne(t, server, server, contract.PostProve)
}

func TestAttack_FloodOfK2PowsGetsOnlyItsShare(t *testing.T) {
	q := queue(t, Config{})
	q.requestK2Pows(t, q.startProof(t, "hostile", data(1), challenge(7)), 64)
	q.requestK2Pows(t, q.startProof(t, "honest", data(2), challenge(7)), 1)
	attempt := func() wire.NodeID {
		task := q.takeOne(t, "solver", "", contract.K2Pow)
		require.NoError(t, q.Finish(t.Context(), task.end(contract.TaskRetry, "")))
		return task.Node
	}

	minutes := make(map[wire.NodeID]int)
	for range 64 {
		now := q.clock.Now()
		q.advance(t, now.Truncate(time.Minute).Add(time.Minute).Sub(now))
		served := attempt()
		require.Equal(t, served, attempt(), "a short task does not end the turn of its server")
		minutes[served]++
	}
	const sixStandardDeviations = 24
	require.InDelta(t, 32, minutes[node(2)], sixStandardDeviations)
	for range q.openK2Pow(t) {
		require.NotNil(t, q.takeOne(t, "solver", "", contract.K2Pow), "a turn that nobody else needs is not lost")
	}
}

func TestLimits_OpenK2PowsOfOneWorker(t *testing.T) {
	q := queue(t, Config{})
	var proofs []*claim
	for n := range byte(5) {
		proofs = append(proofs, q.startProof(t, "hostile", data(1), challenge(n)))
		q.requestK2Pows(t, proofs[n], 250)
	}
	require.Equal(t, tasks.MaxOpenK2PowsPerWorker, q.openK2Pow(t))
	q.requestK2Pows(t, q.startProof(t, "honest", data(2), challenge(7)), 1)
	require.Equal(t, tasks.MaxOpenK2PowsPerWorker+1, q.openK2Pow(t))

	q.requestK2Pows(t, proofs[0], 0)
	q.requestK2Pows(t, proofs[4], 250)
	require.Equal(t, 4*250+1, q.openK2Pow(t), "a repeat gets what was left out")
}

func TestAttack_K2PowDoesNotStayInTheTurnOfAnotherServer(t *testing.T) {
	q := queue(t, Config{})
	proof := q.startProof(t, "honest", data(1), challenge(7))
	q.requestK2Pows(t, proof, 2)
	q.exec(t, "UPDATE tasks SET requested_by = 'hostile' WHERE kind = 'K2Pow'") // its trial proof was first
	q.requestK2Pows(t, proof, 2)
	servers, err := store.Query[string](t.Context(), q.db,
		"SELECT DISTINCT requested_by FROM tasks WHERE kind = 'K2Pow'").All()
	require.NoError(t, err)
	require.Equal(t, []string{"honest"}, servers)
}
