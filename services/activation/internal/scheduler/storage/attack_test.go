package storage

import (
	"cmp"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// forged is the only proof of work and VRF nonce that fakeVerifier refuses.
const forged = 666

type fakeVerifier struct{}

func (fakeVerifier) Params() post.Params {
	return post.Params{LabelsPerUnit: 64, PowDifficulty: [32]byte{8}}
}
func (v fakeVerifier) Verify(t *post.Task) error            { return v.VerifySolution(nil, t.Proof.Pow) }
func (v fakeVerifier) VerifyNonce(c *post.NonceClaim) error { return v.VerifySolution(nil, c.Nonce) }

func (fakeVerifier) VerifySolution(_ *post.PowTask, pow uint64) error {
	if pow == forged {
		return &post.RuleError{Rule: post.RulePow}
	}
	return nil
}

// announce has the running worker of that label announce the disk of that label.
func (q *testQueue) announce(t *testing.T, label, place string, all ...contract.PostData) contract.AnnounceReply {
	t.Helper()
	process := worker(label)
	process.Name = contract.ParsePlace(cmp.Or(place, contract.DiskName(label))).Worker
	_, err := q.Report(t.Context(), process, contract.ReportRequest{})
	require.NoError(t, err)
	reply, err := q.Announce(t.Context(), announcement{
		Worker: worker(label), Disk: label, Place: place, Copies: copiesOf(all...),
	})
	require.NoError(t, err)
	return reply
}

func (q *testQueue) submit(t *testing.T, kind contract.TaskKind, input []byte) tasks.Status {
	t.Helper()
	status, err := q.Submit(t.Context(), kind, node(1), input, time.Hour, false)
	require.NoError(t, err)
	return status
}

// invalid returns the number of invalid results of a kind in the metrics.
func (q *testQueue) invalid(kind contract.TaskKind) (count float64) {
	families, _ := q.registry.Gather()
	for _, family := range families {
		for _, series := range family.Metric {
			labels := make(map[string]string)
			for _, label := range series.Label {
				labels[label.GetName()] = label.GetValue()
			}
			if labels["kind"] == kind.String() && labels["event"] == string(tasks.EventInvalid) {
				count += series.Counter.GetValue()
			}
		}
	}
	return count
}

func proofOf(d contract.PostData, pow uint64) *contract.PostProveResult {
	return &contract.PostProveResult{Post: wire.PostV1{Pow: pow}, Data: d}
}

// The attacker knows everything that is in replies, rows and logs.
func TestAttack_TaskOfAnotherWorker(t *testing.T) {
	q := queue(t, Config{})
	q.announce(t, "honest", "a:d1", data(1))
	d := data(1)
	for _, c := range []struct {
		kind   contract.TaskKind
		input  []byte
		result protobuf.Message
	}{
		{contract.PostInit, protobuf.MustMarshal(&contract.PostInitInput{Units: 1}), &d},
		{contract.PostProve, challenge(1), proofOf(d, 1)},
		{contract.K2Pow, nil, &contract.K2PowResult{Pow: 1}},
		{contract.PostCheck, nil, &d},
		{contract.PostDelete, nil, &d},
	} {
		q.submit(t, c.kind, c.input)
		task := q.takeOne(t, "honest", "honest", c.kind)
		for _, liar := range []contract.Worker{{}, {Secret: task.worker.Process()}} {
			liar.Name, liar.Role = task.worker.Name, task.worker.Role
			stolen := &claim{task.Task, liar, contract.DiskName("honest")}
			for _, r := range []ending{
				done(stolen, c.result), done(stolen, proofOf(d, forged)),
				stolen.end(contract.TaskFailed, "no"), stolen.end(contract.TaskRetry, "no"),
			} {
				require.ErrorIs(t, q.Finish(t.Context(), r), bus.Conflict, c.kind)
			}
			stop, err := q.Renew(t.Context(), liar.Process(), []contract.Heartbeat{
				{ID: task.ID, Attempt: task.Attempt},
			})
			require.NoError(t, err)
			require.Equal(t, []uint64{task.ID}, stop)
			_, err = q.RequestK2Pow(t.Context(), liar, contract.K2PowRequest{Task: task.ID})
			require.ErrorIs(t, err, bus.Conflict)
		}
		require.NoError(t, q.Finish(t.Context(), done(task, c.result)), c.kind)
	}
}

func TestAttack_FalseResultReopensTheTask(t *testing.T) {
	good, badNonce, larger := data(1), data(1), data(1)
	badNonce.Nonce, larger.Units = new(uint64(forged)), 2
	for _, c := range []struct {
		kind  contract.TaskKind
		input []byte
		good  protobuf.Message
		bad   []protobuf.Message
	}{
		{
			contract.PostInit, protobuf.MustMarshal(&contract.PostInitInput{Units: 1}), &good,
			[]protobuf.Message{&badNonce, &larger, new(data(2)), &contract.PostData{Node: node(1), Units: 1}},
		},
		{contract.PostProve, challenge(1), proofOf(good, 1), []protobuf.Message{
			proofOf(good, forged), proofOf(badNonce, 1), proofOf(larger, 1), proofOf(data(2), 1),
			proofOf(good, post.MaxPow+1), &contract.K2PowResult{Pow: 1},
		}},
		{contract.K2Pow, nil, &contract.K2PowResult{Pow: 1}, []protobuf.Message{&contract.K2PowResult{Pow: forged}}},
	} {
		q := queue(t, Config{})
		take := func(label string) *claim {
			if c.kind == contract.PostProve { // a disk that returned an invalid proof loses the data to a copy
				require.Empty(t, q.announce(t, label, label, good).Elsewhere)
			}
			return q.takeOne(t, label, label, c.kind)
		}
		q.submit(t, c.kind, c.input)
		for i, result := range c.bad {
			label := fmt.Sprint("hostile", i)
			task := take(label)
			require.ErrorIs(t, q.Finish(t.Context(), done(task, result)), bus.BadRequest, c.kind)
			status := q.submit(t, c.kind, c.input)
			require.Equal(t, contract.TaskStateWaiting, status.State)
			require.Contains(t, status.Text, task.worker.Process())
			require.Nil(t, take(label), "others are preferred")
			require.EqualValues(t, i+1, q.invalid(c.kind))
		}
		require.NoError(t, q.Finish(t.Context(), done(take("honest"), c.good)))
		require.Equal(t, protobuf.MustMarshal(c.good), q.submit(t, c.kind, c.input).Result)
	}
}

func TestAttack_FalseResultOfADeletion(t *testing.T) {
	q := queue(t, Config{})
	q.announce(t, "w", "a", data(1))
	q.submit(t, contract.PostDelete, nil)
	result := done(q.takeOne(t, "w", "w", contract.PostDelete), new(data(2)))
	require.ErrorIs(t, q.Finish(t.Context(), result), bus.BadRequest)
	require.Equal(t, contract.TaskStateWaiting, q.submit(t, contract.PostDelete, nil).State)
}

func TestFinish_OnlyDiskRetriesAfterFalseResult(t *testing.T) {
	q := queue(t, Config{})
	q.announce(t, "w", "a", data(1))
	q.submit(t, contract.PostProve, challenge(1))
	require.Error(t, q.Finish(t.Context(), done(q.takeOne(t, "w", "w", contract.PostProve), proofOf(data(1), forged))))
	q.advance(t, time.Minute+time.Millisecond, "w")
	require.NotNil(t, q.takeOne(t, "w", "w", contract.PostProve))
}

func TestAttack_RetryDelayIsBounded(t *testing.T) {
	q := queue(t, Config{})
	q.submit(t, contract.K2Pow, nil)
	r := q.takeOne(t, "hostile", "", contract.K2Pow).end(contract.TaskRetry, "")
	r.Delay = math.MaxUint64
	require.NoError(t, q.Finish(t.Context(), r))
	q.clock.Advance(tasks.MaxDelay)
	require.NotNil(t, q.takeOne(t, "honest", "", contract.K2Pow))
}

func TestRequestK2Pow_DerivesTheTaskFromTheProof(t *testing.T) {
	q, d := queue(t, Config{}), data(1)
	d.Units = 2
	q.announce(t, "prover", "a", d)
	q.submit(t, contract.PostProve, challenge(7))
	proof := q.takeOne(t, "prover", "prover", contract.PostProve)
	request := contract.K2PowRequest{Task: proof.ID, Groups: []byte{3, 3}}
	reply, err := q.RequestK2Pow(t.Context(), proof.worker, request)
	require.NoError(t, err)
	require.Empty(t, reply.Solutions)
	task := q.takeOne(t, "solver", "", contract.TaskKinds()...)
	require.Equal(t, node(1), task.Node)
	require.Equal(t, protobuf.MustMarshal(&contract.K2PowInput{
		Group: 3, Challenge: [8]byte{7}, Difficulty: wire.Hash32{4},
	}), task.Input)
	_, err = q.RequestK2Pow(t.Context(), task.worker, contract.K2PowRequest{Task: task.ID})
	require.ErrorIs(t, err, bus.Conflict, "only a proof needs one")
	require.NoError(t, q.Finish(t.Context(), done(task, &contract.K2PowResult{})))
	reply, err = q.RequestK2Pow(t.Context(), proof.worker, request)
	require.NoError(t, err)
	require.Equal(t, []contract.K2PowSolution{{Node: node(1), Challenge: [8]byte{7}, Group: 3}}, reply.Solutions)
}

func TestAttack_DiskOfAnotherWorker(t *testing.T) {
	q := queue(t, Config{})
	q.announce(t, "honest", "a:d1", data(1))
	q.submit(t, contract.PostProve, challenge(0))
	first := q.takeOne(t, "honest", "honest", contract.PostProve)
	require.NoError(t, q.Finish(t.Context(), done(first, proofOf(data(1), 1))))
	q.submit(t, contract.PostProve, challenge(1))
	for _, disk := range []string{"", "hostile", contract.DiskName("honest")} {
		for _, all := range [][]contract.Copy{{invalidCopy(1, "a lie")}, {{Data: data(1), Flaw: "a lie"}}} {
			_, err := q.Announce(t.Context(), announcement{Disk: disk, Place: "a:d1", Copies: all})
			require.ErrorIs(t, err, bus.Conflict, "the name belongs to a running worker")
			require.Empty(t, q.unavailableReason(t, 1))
			require.Nil(t, q.takeOne(t, "hostile", disk, contract.TaskKinds()...))
		}
	}
	_, err := q.Report(t.Context(), contract.Worker{Name: "a"}, contract.ReportRequest{Stopped: true})
	require.NoError(t, err)
	workers, err := read.Workers(t.Context(), q.db)
	require.NoError(t, err)
	require.Len(t, workers, 1)
	require.NotNil(t, q.takeOne(t, "honest", "honest", contract.PostProve))
}

// Workers of the operator run only while they have work.
func TestAttack_DiskThatProvedGetsItsDataBack(t *testing.T) {
	q := queue(t, Config{})
	q.smeshes(t, 1, 0, false)
	q.announce(t, "honest", "a", data(1))
	q.submit(t, contract.PostProve, challenge(1))
	first := q.takeOne(t, "honest", "honest", contract.PostProve)
	require.NoError(t, q.Finish(t.Context(), done(first, proofOf(data(1), 1))))
	q.clock.Advance(time.Minute)

	other := data(1)
	other.Commitment[9]++
	require.NotEmpty(t, q.announce(t, "hostile", "a", other).Elsewhere, "only a copy replaces proved data")
	require.Empty(t, q.announce(t, "hostile", "a", data(1)).Elsewhere)
	q.submit(t, contract.PostProve, challenge(2))
	held := q.takeOne(t, "hostile", "hostile", contract.PostProve)

	require.Empty(t, q.announce(t, "honest", "a", data(1)).Elsewhere)
	require.NotEmpty(t, q.announce(t, "hostile", "b", data(1)).Elsewhere)
	task := q.takeOne(t, "honest", "honest", contract.PostProve)
	require.ErrorIs(t, q.Finish(t.Context(), held.end(contract.TaskFailed, "")), bus.Conflict)
	require.NoError(t, q.Finish(t.Context(), done(task, proofOf(data(1), 1))))
}

// What a hostile worker has taken goes to others once it is stopped.
func TestAttack_WorkerHoldsWhatItCannotDo(t *testing.T) {
	q := queue(t, Config{})
	q.announce(t, "hostile", "x", data(2))
	q.submit(t, contract.PostInit, protobuf.MustMarshal(&contract.PostInitInput{Units: 1}))
	require.NotNil(t, q.takeOne(t, "hostile", "hostile", contract.PostInit))
	require.NotEmpty(t, q.announce(t, "honest", "a", data(2)).Elsewhere)

	q.pass(t, time.Minute)
	require.Empty(t, q.announce(t, "honest", "a", data(2)).Elsewhere)
	require.Nil(t, q.takeOne(t, "honest", "honest", contract.PostInit), "a disk may have days of work")
	require.NoError(t, q.Reinitialize(t.Context(), node(1)))
	require.NotNil(t, q.takeOne(t, "honest", "honest", contract.PostInit))
}

func TestAttack_AnnouncedNonceIsVerified(t *testing.T) {
	q, bad := queue(t, Config{}), data(1)
	bad.Nonce = new(uint64(forged))
	known := func(n byte) bool {
		_, ok, err := q.Info(t.Context(), node(n))
		require.NoError(t, err)
		return ok
	}
	q.announce(t, "w", "a", bad, data(2))
	require.False(t, known(1))
	require.True(t, known(2))
	q.announce(t, "w", "a", data(1))
	q.announce(t, "w", "a", bad)
	require.False(t, known(1))
	require.Contains(t, q.unavailableReason(t, 1), string(post.RulePow))
	require.EqualValues(t, 2, q.invalid(contract.PostInit))
}
