package storage

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

var schema = store.Schema{Name: "activation", Parts: []store.Part{outbox.Part(), lease.Part(), db.Part()}}

// testQueue is a queue whose time stands still until the test moves it.
type testQueue struct {
	*Controller
	clock    *clocktest.Manual
	registry *prometheus.Registry
}

var (
	// patient loses no worker during a test, and eager looks for results often.
	patient = Config{Queue: tasks.Config{WorkerTimeout: time.Hour}}
	eager   = Config{Queue: tasks.Config{Poll: 10 * time.Millisecond}}
)

// Acquire first places the initializations, as Run would have by then. Like a worker, it asks again for each of them.
func (q *testQueue) Acquire(
	ctx context.Context, w contract.Worker, r contract.AcquireRequest,
) (all contract.AcquireReply, _ error) {
	if !slices.Contains(r.Kinds, contract.PostInit) {
		return q.Controller.Acquire(ctx, w, r)
	}
	for r.Max > 0 {
		if err := q.Placer.Update(ctx); err != nil {
			return all, err
		}
		reply, err := q.Controller.Acquire(ctx, w, r)
		if err != nil || len(reply.Tasks) == 0 {
			return all, err
		}
		all.Tasks = append(all.Tasks, reply.Tasks...)
		r.Max -= uint32(len(reply.Tasks))
	}
	return all, nil
}

func queue(t *testing.T, cfg Config) *testQueue {
	t.Helper()
	url := storetest.URL(t, schema)
	clock := storetest.Clock(t, url)
	cfg.Now, cfg.Queue.Timer = clock.Now, clock.Timer
	d := storetest.Open(t, url, schema.Name)
	server, err := bus.StartServer(bus.ServerConfig{})
	require.NoError(t, err)
	t.Cleanup(server.Stop)
	conn, err := bus.Connect(bus.Config{Service: contract.ActivationService, Server: server}, bus.Deps{})
	require.NoError(t, err)
	t.Cleanup(conn.Close)
	registry := prometheus.NewRegistry()
	return &testQueue{New(d, conn, fakeVerifier{}, cfg, slog.New(slog.DiscardHandler), registry), clock, registry}
}

// advance lets time pass in which only these workers continue to report.
func (q *testQueue) advance(t *testing.T, d time.Duration, workers ...string) {
	t.Helper()
	q.clock.Advance(d)
	for _, label := range workers {
		_, err := q.Report(t.Context(), worker(label), contract.ReportRequest{})
		require.NoError(t, err)
	}
}

func running(t *testing.T, q *testQueue) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() { defer close(ended); _ = q.Run(ctx) }()
	t.Cleanup(func() { cancel(); <-ended })
}

func node(n byte) wire.NodeID { return wire.NodeID{n, 1} }

func data(n byte) contract.PostData {
	nonce := uint64(3)
	return contract.PostData{
		Node: node(n), Commitment: wire.ATXID{2}, Units: 1, LabelsPerUnit: 64, Nonce: &nonce, Complete: true,
	}
}

func copiesOf(all ...contract.PostData) []contract.Copy {
	return slicesx.Map(all, func(d *contract.PostData) contract.Copy { return contract.Copy{Data: *d} })
}

func invalidCopy(n byte, flaw string) contract.Copy {
	return contract.Copy{Data: contract.PostData{Node: node(n)}, Flaw: flaw, Invalid: true}
}

// worker returns a process whose role allows all calls.
func worker(name string) contract.Worker {
	return contract.Worker{Name: name, Role: contract.OwnRole, Key: "key of " + name, Secret: "secret of " + name}
}

// Announce sends an announcement as the worker of its place. Without a place, each disk has a worker of its own.
func (q *testQueue) Announce(ctx context.Context, a announcement) (contract.AnnounceReply, error) {
	place := contract.ParsePlace(cmp.Or(a.Place, contract.DiskName(a.Disk)))
	a.Worker.Name, a.Name, a.Worker.Role = place.Worker, place.Disk, contract.OwnRole
	return q.Controller.Announce(ctx, a.Worker, a.AnnounceRequest)
}

// ending is the end of an attempt, with its sender.
type ending struct {
	contract.FinishRequest
	sender contract.Worker
}

func (q *testQueue) Finish(ctx context.Context, e ending) error {
	return q.Controller.Finish(ctx, e.sender, e.FinishRequest)
}

// claim is a task with the credentials that took it.
type claim struct {
	contract.Task
	worker contract.Worker
	disk   string
}

func (q *testQueue) takeOne(t *testing.T, label, disk string, kinds ...contract.TaskKind) *claim {
	t.Helper()
	if disk != "" && slices.Contains(kinds, contract.PostInit) { // the disk has free space, whatever was announced
		_, err := q.db.Exec(t.Context(), `
			WITH known AS (UPDATE disks SET capacity = 1e9, seen = clock.now() WHERE name = $1 RETURNING name)
			INSERT INTO disks (name, place, capacity) SELECT $1, $1 || ':', 1e9 WHERE NOT EXISTS (SELECT FROM known)`,
			contract.DiskName(disk))
		require.NoError(t, err)
	}
	// The process runs on a worker that has the disk.
	process := worker(label)
	owner, err := store.Query[string](t.Context(), q.db, `SELECT split_part(place, ':', 1) FROM disks WHERE name = $1
		ORDER BY present DESC, starts_with(place, $2 || ':') DESC LIMIT 1`, contract.DiskName(disk), label).OrZero()
	require.NoError(t, err)
	process.Name = cmp.Or(owner, label)
	reply, err := q.Acquire(t.Context(), process, contract.AcquireRequest{Disks: []string{disk}, Kinds: kinds, Max: 1})
	require.NoError(t, err)
	if len(reply.Tasks) == 0 {
		return nil
	}
	return &claim{reply.Tasks[0], process, disk}
}

func (c *claim) end(outcome contract.TaskOutcome, text string) ending {
	return ending{
		ID: c.ID, Attempt: c.Attempt, sender: c.worker, Disk: c.disk, Outcome: outcome, Text: text,
	}
}

func done(task *claim, result protobuf.Message) ending {
	r := task.end(contract.TaskDone, "")
	r.Result = protobuf.MustMarshal(result)
	return r
}

func challenge(n byte) []byte {
	return protobuf.MustMarshal(&contract.PostProveInput{Challenge: wire.Hash32{n}})
}

func TestAcquire_NearestDeadlineFirst(t *testing.T) {
	q := queue(t, Config{})
	_, err := q.Announce(t.Context(), announcement{
		Disk: "disk", Copies: copiesOf(data(1), data(2), data(3)),
	})
	require.NoError(t, err)
	for n, left := range map[byte]time.Duration{1: 3 * time.Hour, 2: time.Hour, 3: 2 * time.Hour} {
		_, err := q.Submit(t.Context(), contract.PostProve, node(n), challenge(n), left, false)
		require.NoError(t, err)
	}
	require.Nil(t, q.takeOne(t, "w", "elsewhere", contract.PostProve))
	require.Nil(t, q.takeOne(t, "w", "disk", contract.PostInit))
	for _, n := range []byte{2, 3, 1} {
		task := q.takeOne(t, "w", "disk", contract.PostProve)
		require.NotNil(t, task)
		require.Equal(t, node(n), task.Node)
		require.NotZero(t, task.Timeout)
	}
	require.Nil(t, q.takeOne(t, "w", "disk", contract.PostProve))
}

func TestFinish_AcceptsOneResult(t *testing.T) {
	q := queue(t, Config{})
	_, err := q.Announce(t.Context(), announcement{Disk: "disk", Copies: copiesOf(data(1))})
	require.NoError(t, err)
	submit := func() tasks.Status {
		r, err := q.Submit(t.Context(), contract.PostProve, node(1), challenge(1), time.Hour, false)
		require.NoError(t, err)
		return r
	}
	first := submit()
	require.Equal(t, contract.TaskStateWaiting, first.State)
	old := q.takeOne(t, "a", "disk", contract.PostProve)
	require.Equal(t, contract.TaskStateRunning, submit().State)
	back := old.end(contract.TaskRetry, "disk is full")
	back.Delay = 3600_000
	require.NoError(t, q.Finish(t.Context(), back))
	require.Nil(t, q.takeOne(t, "b", "disk", contract.PostProve)) // not yet
	back.Delay = 0
	require.ErrorIs(t, q.Finish(t.Context(), back), bus.Conflict)
	q.clock.Advance(tasks.MaxDelay)
	task := q.takeOne(t, "b", "disk", contract.PostProve)
	require.Equal(t, old.ID, task.ID)

	result := &contract.PostProveResult{Post: wire.PostV1{Indices: []byte{1}}, Data: data(1)}
	require.ErrorIs(t, q.Finish(t.Context(), old.end(contract.TaskFailed, "")), bus.Conflict)
	require.NoError(t, q.Finish(t.Context(), done(old, result)), "a proof is accepted from any worker with the disk")
	require.ErrorIs(t, q.Finish(t.Context(), done(old, result)), bus.Conflict)
	other := &contract.PostProveResult{Post: wire.PostV1{Indices: []byte{2}}, Data: data(1)}
	require.ErrorIs(t, q.Finish(t.Context(), done(task, other)), bus.Conflict)
	again := submit()
	require.Equal(t, contract.TaskStateCompleted, again.State)
	require.Equal(t, protobuf.MustMarshal(result), again.Result)
}

func TestAcquire_TaskOfLostWorker(t *testing.T) {
	q := queue(t, Config{})
	_, err := q.Submit(t.Context(), contract.PostInit, node(1), protobuf.MustMarshal(&contract.PostInitInput{Units: 1}),
		0, false)
	require.NoError(t, err)
	lost := q.takeOne(t, "lost", "disk", contract.PostInit)
	require.NotNil(t, lost)
	running(t, q)
	q.clock.Advance(contract.WorkerTimeout)
	require.Nil(t, q.takeOne(t, "next", "disk", contract.PostInit))
	q.clock.Advance(time.Millisecond)
	next := q.takeOne(t, "next", "disk", contract.PostInit)
	require.NotNil(t, next)
	require.Equal(t, lost.ID, next.ID)
	stop, err := q.Renew(t.Context(), next.worker.Process(), []contract.Heartbeat{
		{ID: next.ID, Attempt: next.Attempt, Done: 4, Total: 5}, {ID: 99},
	})
	require.NoError(t, err)
	require.Equal(t, []uint64{99}, stop)
	stop, err = q.Renew(t.Context(), lost.worker.Process(), []contract.Heartbeat{{ID: lost.ID, Attempt: lost.Attempt}})
	require.NoError(t, err)
	require.Equal(t, []uint64{lost.ID}, stop)
	d := data(1)
	require.ErrorIs(t, q.Finish(t.Context(), done(lost, &d)), bus.Conflict)
	require.NoError(t, q.Finish(t.Context(), done(next, &d)))
	info, ok, err := q.Info(t.Context(), node(1))
	require.NoError(t, err)
	require.True(t, ok)
	require.Equal(t, infoOf(&d), info)
}

// Data stays on the disk where its initialization started, unless nothing was written.
func TestPostInit_StaysOnItsDisk(t *testing.T) {
	q := queue(t, Config{})
	_, err := q.Submit(t.Context(), contract.PostInit, node(1), protobuf.MustMarshal(&contract.PostInitInput{Units: 1}),
		0, false)
	require.NoError(t, err)
	require.Nil(t, q.takeOne(t, "w", "", contract.PostInit))
	back := func(task *claim, release bool) {
		r := task.end(contract.TaskRetry, "no free space")
		r.Release = release
		require.NoError(t, q.Finish(t.Context(), r))
	}
	back(q.takeOne(t, "w", "a", contract.PostInit), false)
	require.Nil(t, q.takeOne(t, "w", "b", contract.PostInit))
	back(q.takeOne(t, "w", "a", contract.PostInit), true)
	task := q.takeOne(t, "w", "b", contract.PostInit)
	require.NotNil(t, task)
	// Data in progress is not missing, though there is no file yet.
	q.announce(t, "b", "")
	d := data(1)
	require.NoError(t, q.Finish(t.Context(), done(task, &d)))
	reply, err := q.Announce(t.Context(), announcement{Disk: "a", Copies: copiesOf(d)})
	require.NoError(t, err)
	require.Equal(t, []wire.NodeID{node(1)}, reply.Elsewhere)
	_, err = q.Announce(t.Context(), announcement{Disk: "b"}) // it was deleted
	require.NoError(t, err)
	require.Empty(t, q.unavailableReason(t, 1), "the other copy is used")
	_, err = q.Announce(t.Context(), announcement{Disk: "a"})
	require.NoError(t, err)
	_, ok, err := q.Info(t.Context(), node(1))
	require.NoError(t, err)
	require.False(t, ok)
}

func TestReap_EndsLateTasks(t *testing.T) {
	q := queue(t, eager)
	_, err := q.Announce(t.Context(), announcement{Disk: "disk", Copies: copiesOf(data(1))})
	require.NoError(t, err)
	r, err := q.Submit(t.Context(), contract.PostProve, node(1), challenge(1), time.Hour, false)
	require.NoError(t, err)
	task := q.takeOne(t, "w", "disk", contract.PostProve)
	q.clock.Advance(time.Hour)
	running(t, q)
	q.clock.ElapseUntil(t, time.Second, func() bool {
		return q.db.QueryRow(t.Context(), "SELECT FROM tasks WHERE ended_at IS NOT NULL").Scan() == nil
	})
	ended, err := q.Await(t.Context(), r.ID)
	require.NoError(t, err)
	require.Equal(t, contract.TaskStateFailed, ended.State)
	require.Equal(t, "not finished in time", ended.Text)

	// A late proof is stored, and a repeated request returns it.
	result := &contract.PostProveResult{Data: data(1)}
	require.NoError(t, q.Finish(t.Context(), done(task, result)))
	r, err = q.Submit(t.Context(), contract.PostProve, node(1), challenge(1), time.Hour, false)
	require.NoError(t, err)
	require.Equal(t, contract.TaskStateCompleted, r.State)
	require.Equal(t, protobuf.MustMarshal(result), r.Result)
}

// After the queue was unavailable for longer than the timeout, workers continue their tasks.
func TestHeartbeat_ResumesTaskOfLostWorker(t *testing.T) {
	q := queue(t, Config{})
	_, err := q.Submit(t.Context(), contract.K2Pow, node(1), []byte{1}, time.Hour, false)
	require.NoError(t, err)
	task := q.takeOne(t, "w", "", contract.K2Pow)
	q.clock.Advance(2 * contract.WorkerTimeout)
	require.NoError(t, q.Reap(t.Context()))
	stop, err := q.Renew(t.Context(), task.worker.Process(),
		[]contract.Heartbeat{{ID: task.ID, Attempt: task.Attempt}})
	require.NoError(t, err)
	require.Empty(t, stop)
	require.Nil(t, q.takeOne(t, "other", "", contract.K2Pow))
}

func TestDelete_RemovesAllData(t *testing.T) {
	q := queue(t, eager)
	running(t, q)
	provider := &Provider{Controller: q.Controller, Now: q.clock.Now}
	require.NoError(t, provider.Delete(t.Context(), node(1)), "there is nothing")
	_, err := q.Announce(t.Context(), announcement{Disk: "disk", Copies: copiesOf(data(1))})
	require.NoError(t, err)
	_, err = q.db.Exec(t.Context(), "INSERT INTO initializations (node_id, commitment, units, "+
		"complete) SELECT node_id, node_id, 1, true FROM post_data")
	require.NoError(t, err)
	deleted := make(chan error, 2)
	for range 2 {
		go func() { deleted <- provider.Delete(t.Context(), node(1)) }()
	}
	var task *claim
	require.Eventually(t, func() bool { task = q.takeOne(t, "w", "disk", contract.PostDelete); return task != nil },
		20*time.Second, time.Millisecond)
	require.Nil(t, q.takeOne(t, "w", "other", contract.PostDelete))
	require.NoError(t, q.Cancel(t.Context(), node(1)), "stopping does not cancel deletions")
	// A request just before the end repeats the task.
	require.Eventually(t, func() bool {
		if task != nil {
			require.NoError(t, q.Finish(t.Context(), done(task, &contract.PostData{Node: node(1)})))
		}
		task = q.takeOne(t, "w", "disk", contract.PostDelete)
		return len(deleted) == 2
	}, 20*time.Second, time.Millisecond)
	require.NoError(t, <-deleted)
	require.NoError(t, <-deleted)
	_, ok, err := q.Info(t.Context(), node(1))
	require.NoError(t, err)
	require.False(t, ok)
	var begun int
	require.NoError(t, q.db.QueryRow(t.Context(), "SELECT count(*) FROM initializations").Scan(&begun))
	require.Zero(t, begun)

	_, err = q.Connect(t.Context(), &tasks.Connection{Holder: "here", Number: 1, Data: data(1)})
	require.NoError(t, err)
	require.ErrorIs(t, provider.Delete(t.Context(), node(1)), ErrElsewhere)
}

// A post-service that proved is preferred to data on disks; before that, it is only requested as
// well.
func TestPostServices_AreUsedFirst(t *testing.T) {
	q := queue(t, eager)
	_, err := q.Announce(t.Context(), announcement{Disk: "disk", Copies: copiesOf(data(1))})
	require.NoError(t, err)
	_, err = q.Submit(t.Context(), contract.PostProve, node(1), challenge(1), time.Hour, false)
	require.NoError(t, err)
	c := &tasks.Connection{Holder: "here", Number: 1, Data: data(1)}
	c.Data.Units = 2
	ok, err := q.Connect(t.Context(), c)
	require.NoError(t, err)
	require.True(t, ok)
	other := *c
	other.Holder = "there"
	ok, err = q.Connect(t.Context(), &other)
	require.NoError(t, err)
	require.False(t, ok)
	info, ok, err := q.Info(t.Context(), node(1))
	require.NoError(t, err)
	require.True(t, ok)
	require.EqualValues(t, 1, info.Units)
	require.NoError(t, q.MarkProved(t.Context(), &other)) // it is not registered
	require.NoError(t, q.MarkProved(t.Context(), c))
	require.Nil(t, q.takeOne(t, "w", "disk", contract.PostProve))
	info, _, err = q.Info(t.Context(), node(1))
	require.NoError(t, err)
	require.EqualValues(t, 2, info.Units)
	require.False(t, info.Claimed)
	tasks, err := q.AcquireRemote(t.Context(), "here", []wire.NodeID{node(1), node(2)})
	require.NoError(t, err)
	require.Empty(t, tasks, "a disk has the data")
	tasks, err = q.OpenProofs(t.Context(), []wire.NodeID{node(1), node(2)})
	require.NoError(t, err)
	require.Len(t, tasks, 1)
	require.Zero(t, tasks[0].Attempt)
	proving, err := q.Proving(t.Context())
	require.NoError(t, err)
	require.Equal(t, map[wire.NodeID]bool{node(1): true}, proving)
	require.NoError(t, q.Disconnect(t.Context(), &other)) // not its own
	require.NoError(t, q.Disconnect(t.Context(), c))
	info, _, err = q.Info(t.Context(), node(1))
	require.NoError(t, err)
	require.EqualValues(t, 1, info.Units)
	require.NotNil(t, q.takeOne(t, "w", "disk", contract.PostProve))
	require.NoError(t, q.Reap(t.Context()))
}

func TestRequeueAll_IgnoresWorkerTimeout(t *testing.T) {
	q := queue(t, Config{})
	_, err := q.Announce(t.Context(), announcement{Disk: "disk", Copies: copiesOf(data(1))})
	require.NoError(t, err)
	_, err = q.Submit(t.Context(), contract.PostProve, node(1), challenge(1), time.Hour, false)
	require.NoError(t, err)
	before := q.takeOne(t, "gone", "disk", contract.PostProve)
	require.NotNil(t, before)
	require.Nil(t, q.takeOne(t, "next", "disk", contract.PostProve))
	require.NoError(t, q.RequeueAll(t.Context()))
	again := q.takeOne(t, "next", "disk", contract.PostProve)
	require.NotNil(t, again, "it is not waited for")
	require.Greater(t, again.Attempt, before.Attempt)
}

// A message whose fields are all zero has no bytes, and arrives as nil.
func TestQueue_EmptyInputAndResult(t *testing.T) {
	t.Parallel()
	q := queue(t, Config{})
	_, err := q.Submit(t.Context(), contract.K2Pow, node(1), nil, 0, false)
	require.NoError(t, err)
	require.NoError(t, q.Finish(t.Context(), q.takeOne(t, "w", "", contract.K2Pow).end(contract.TaskDone, "")))
	r, err := q.Submit(t.Context(), contract.K2Pow, node(1), nil, 0, false)
	require.NoError(t, err)
	require.Equal(t, contract.TaskStateCompleted, r.State)
}
