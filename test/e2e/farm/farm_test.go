package farm

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	it "github.com/smeshery/smeshery/internal/farm/inventory/inventorytest"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/workqueue"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/activationtest"
	postworker "github.com/smeshery/smeshery/services/post-worker"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

var sequences = flag.Uint64("sequences", 50, "the number of sequences on real workers")

// The sequences of package inventory, with the real queue, workers, proofs and files.
func TestSequences(t *testing.T) {
	needs.Suite(t)
	needs.Root(t)
	events := make(it.Events)
	for seed := range *sequences {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { it.Run(t, newFarm(t), seed, events) })
	}
	t.Log(events)
}

// testFarm lets workers take tasks and compute labels only during Run, so that the files can be checked in between.
type testFarm struct {
	harness.Waiter
	*activationtest.Queue
	*farmDisks
	server *bus.Server
	bus    *bus.Conn
	stop   [it.Workers]func()
	units  uint32

	mu           sync.Mutex
	tasks, files int
	computed     []it.Computed
	// assigned counts tasks, and settled is that count after the last round. idle has the requests that got none.
	assigned, settled int
	idle              map[string]bool
}

func newFarm(t *testing.T) *testFarm {
	f := &testFarm{farmDisks: newFarmDisks(t), idle: make(map[string]bool)}
	f.Waiter = harness.Waiter{Test: t, Interval: 5 * time.Millisecond, Timeout: time.Minute}
	verifier, err := post.NewVerifier(atx.PostParams(&f.network), pow, 1)
	require.NoError(t, err)
	f.server, err = bus.StartServer(bus.ServerConfig{})
	require.NoError(t, err)
	t.Cleanup(f.server.Stop)
	f.bus, err = bus.Connect(bus.Config{Service: contract.ActivationService, Server: f.server}, bus.Deps{})
	require.NoError(t, err)
	t.Cleanup(f.bus.Close)
	f.Queue = activationtest.NewQueue(t, f.bus, verifier)
	require.NoError(t, f.Serve(t.Context()))
	for _, id := range identities {
		f.exec("INSERT INTO steps (node_id, name, step) VALUES ($1, '', 'proving')", id[:])
		f.exec(`INSERT INTO atxs (seq, id, publish_epoch, node_id, coinbase, weight, base_height, tick_count, sequence,
			vrf_nonce, effective_units, received, validity, version, commitment)
			VALUES ($1, $2, 1, $2, $3, 0, 0, 0, 0, 0, 1, 0, 0, 1, $4)`, id[0], id[:], make([]byte, 24), commitment[:])
	}
	return f
}

func (f *testFarm) exec(sql string, args ...any) {
	_, err := f.DB.Exec(f.t.Context(), sql, args...)
	require.NoError(f.t, err)
}

// rationedQueue assigns only as many tasks as Run allows.
type rationedQueue struct {
	workqueue.Queue
	farm *testFarm
}

// Acquire is not cancelled by a worker that stops, so that each assigned task is counted.
func (q rationedQueue) Acquire(
	ctx context.Context, w contract.Worker, r contract.AcquireRequest,
) (reply contract.AcquireReply, err error) {
	ctx, f := context.WithoutCancel(ctx), q.farm
	f.mu.Lock()
	defer f.mu.Unlock()
	if r.Max > 0 && (f.tasks > 0 || f.continuesVerification(ctx, r.Kinds[0])) {
		reply, err = q.Queue.Acquire(ctx, w, r)
	}
	// A worker offers a disk only when it has the reply to its announcement.
	if len(reply.Tasks) == 0 && r.Max > 0 && err == nil && slices.Equal(r.Disks, f.secrets(it.DiskOf(w.Name))) {
		f.idle[w.Name+r.Kinds[0].String()] = true
	}
	f.tasks, f.assigned = f.tasks-len(reply.Tasks), f.assigned+len(reply.Tasks)
	return reply, err
}

// continuesVerification reports whether hidden files may wait for a task of a kind. Run must not return before that.
func (f *testFarm) continuesVerification(ctx context.Context, kind contract.TaskKind) bool {
	isHiding, err := store.Query[bool](ctx, f.DB,
		"SELECT EXISTS (SELECT FROM tasks WHERE kind = 'PostHide' AND state = 'running')").One()
	return err == nil && isHiding && (kind == contract.PostChecksum || kind == contract.PostProve)
}

// rationed is an engine whose batches are files. It fails when Run allows no more.
type rationed struct {
	*testFarm
	worker int
}

func (e rationed) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.files--
	if e.files < 0 {
		return post.NonceSearch{}, fmt.Errorf("switched off: %w", post.ErrScryptParams) // that is not retried at once
	}
	for n := range it.Identities {
		if post.Commitment(it.Node(n), commitment) == job.Commitment {
			file := it.Computed{Worker: e.worker, Node: it.Node(n), File: int(job.Start / perFile)}
			e.computed = append(e.computed, file)
		}
	}
	return cpu.NewNice(1, 0).Labels(job, out)
}

var identities = []wire.NodeID{it.Node(0), it.Node(1), it.Node(2)}

var farmKinds = []contract.TaskKind{
	contract.PostInit, contract.PostProve, contract.PostCheck, contract.PostRepair, contract.PostHide,
	contract.PostChecksum,
}

func (f *testFarm) start(worker int) (stop func()) {
	certDir := f.t.TempDir() // a registry stores the credentials of its node's own worker
	_, err := enrollment.Open(certDir, bytes.Repeat([]byte{byte(worker)}, ed25519.SeedSize), time.Now)
	require.NoError(f.t, err)
	cfg := postworker.Config{
		Network: f.network, Place: it.Place(worker).Worker, Kinds: farmKinds, Batch: perFile, MaxFileSize: it.FileSize,
		Proving: settings.Proving{Threads: 1, Nonces: 64}, Normal: true,
		Poll: 200 * time.Millisecond, Scan: 3 * time.Millisecond, Heartbeat: 20 * time.Millisecond,
		Storage:  settings.Storage{CopyListener: "127.0.0.1:0"},
		StateDir: filepath.Join(f.root, "state"), CertDir: certDir,
	}
	for disk := worker; disk < it.Disks; disk += it.Workers {
		cfg.Disks = append(cfg.Disks, settings.Disk{Name: it.Place(disk).Disk, Path: f.mountPoint(disk)})
	}
	service, err := postworker.New(cfg, postworker.Deps{
		Queue: rationedQueue{f.Queue, f}, Log: slog.New(slog.DiscardHandler), Pow: pow,
		Engine: func() post.Engine { return rationed{f, worker} },
	})
	require.NoError(f.t, err)
	group, ctx := actor.NewGroup(context.Background())
	group.Go(func() error { return service.Run(ctx) })
	stop = sync.OnceFunc(group.Stop)
	f.t.Cleanup(stop)
	return stop
}

func (f *testFarm) Set(h it.Hardware) {
	f.mu.Lock()
	f.plug(h)
	f.mu.Unlock()
	for worker, stop := range f.stop {
		if h.Killed[worker] && stop != nil {
			stop()
			f.stop[worker] = nil
		} else if !h.Killed[worker] && stop == nil {
			f.stop[worker] = f.start(worker)
		}
	}
}

func (f *testFarm) Write(folder it.Folder, rot bool) {
	f.write(folder, rot)
	if rot {
		f.exec("UPDATE copies SET sampled_at = sampled_at - interval '25 hours'")
	}
}

func (f *testFarm) Status() (*inventory.Farm, []farm.Dataset) {
	disks, now, e1 := read.DisksNow(f.t.Context(), f.DB)
	datasets, e2 := read.Datasets(f.t.Context(), f.DB, identities)
	require.NoError(f.t, errors.Join(e1, e2))
	return &inventory.Farm{Disks: disks, Now: now, Unit: it.Unit}, datasets
}

// informed reports whether the inventory has what is on the disks of the running workers, and they have no task.
func (f *testFarm) informed() bool {
	known, err := store.Query[string](f.t.Context(), f.DB, `
		WITH d AS (SELECT * FROM disks WHERE present AND worker IN (SELECT name FROM workers))
		SELECT concat_ws(' ', place, name, nullif(status->>'error', ''), (coalesce(status->>'free', '0') = '0')::text)
			FROM d
		UNION ALL SELECT concat_ws(' ', dir, bytes, stamp) FROM d JOIN copies AS c ON (disk, c.place) = (name, d.place)
		UNION ALL SELECT 'running' FROM tasks WHERE state = 'running'
		UNION ALL SELECT 'not announced' FROM workers AS w
			WHERE (SELECT count(DISTINCT place) FROM disks WHERE worker = w.name) < 2
		UNION ALL SELECT report->>'place' FROM workers`).All()
	require.NoError(f.t, err)
	slices.Sort(known)
	return slices.Equal(known, f.listing())
}

func (f *testFarm) Run(tasks, files int) []it.Computed {
	f.Await("the inventory is wrong", f.informed)
	f.exec(`UPDATE disks SET seen = least(seen, now() - interval '1 min')
			WHERE worker NOT IN (SELECT name FROM workers);
		UPDATE tasks SET not_before = '-infinity', ended_at = ended_at - interval '1 hour';
		UPDATE copies SET obstacle_at = obstacle_at - interval '1 hour'`)
	f.reconcile()
	f.mu.Lock()
	f.tasks, f.files, f.computed = tasks, files, nil
	f.mu.Unlock()
	for tasks > 0 && f.round() {
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.tasks = 0
	return f.computed
}

func (f *testFarm) reconcile() {
	r := &activationtest.Requests{Held: identities, Units: f.units}
	for again := true; again; {
		require.NoError(f.t, f.Reconcile(f.t.Context(), r))
		tag, err := f.DB.Exec(f.t.Context(), `UPDATE tasks SET ended_at = ended_at - interval '1 hour'
			WHERE state = 'cancelled' AND ended_at > now() - interval '1 hour'`)
		require.NoError(f.t, err)
		again = tag.RowsAffected() > 0
	}
}

// round has all workers ask for tasks, and reports whether one got any.
func (f *testFarm) round() (worked bool) {
	f.mu.Lock()
	before := f.settled
	clear(f.idle)
	f.mu.Unlock()
	f.Notify(contract.WorkerNotice{Work: farmKinds})
	f.Await("a worker stays busy", func() bool {
		f.mu.Lock()
		defer f.mu.Unlock()
		running := slices.DeleteFunc(slices.Clone(f.stop[:]), func(stop func()) bool { return stop == nil })
		f.settled = f.assigned
		if len(f.idle) < len(running)*len(farmKinds) {
			return false
		}
		if worked = f.assigned > before; !worked {
			f.tasks = 0
		}
		return true
	})
	if worked {
		f.Await("the inventory is wrong after a task", f.informed)
		f.reconcile()
	}
	return worked
}

func (f *testFarm) Prove(id wire.NodeID) bool {
	task, err := f.Submit(f.t.Context(), contract.PostProve, id, nil, time.Hour, true)
	require.NoError(f.t, err)
	f.Run(100, 0)
	var done bool
	require.NoError(f.t, f.DB.QueryRow(f.t.Context(),
		"DELETE FROM tasks WHERE id = $1 RETURNING state = 'completed'", task.ID).
		Scan(&done))
	return done
}

func (f *testFarm) Configure(id wire.NodeID, o contract.IdentityOptions) { f.SaveOptions(f.t, id, &o) }

func (f *testFarm) SetDefault(units uint32) { f.units = units }
func (f *testFarm) Drain(r contract.DrainRequest) {
	require.NoError(f.t, f.Queue.Drain(f.t.Context(), r))
}
func (f *testFarm) Move(r contract.MoveRequest) { require.NoError(f.t, f.Queue.Move(f.t.Context(), r)) }
func (f *testFarm) Prune(r contract.PruneRequest) {
	require.NoError(f.t, f.Queue.Prune(f.t.Context(), r))
}
func (f *testFarm) Initialize(id wire.NodeID) {
	require.NoError(f.t, f.Reinitialize(f.t.Context(), id))
}

func (f *testFarm) SetSigning(id wire.NodeID, r signing.Reason) {
	f.exec(`INSERT INTO signing_records (node_id, marks, reason) VALUES ($1, '', $2)
		ON CONFLICT (node_id) DO UPDATE SET reason = $2`, id[:], r.String())
}

// Restore also restarts the workers, which would otherwise repeat their announcements only after minutes.
func (f *testFarm) Restore() {
	was, off := f.hardware, f.hardware
	off.Killed = [...]bool{true, true}
	f.Set(off)
	f.exec(`DELETE FROM verifications; DELETE FROM tasks; DELETE FROM post_data; DELETE FROM disks; DELETE FROM drains;
		DELETE FROM identity_options; DELETE FROM initializations`)
	f.Set(was)
}

// dumpedTables are in an order in which their rows can be inserted.
var dumpedTables = []string{
	"disks", "copies", "post_data", "tasks", "verifications", "drains", "identity_options", "initializations",
}

func (f *testFarm) Dump() (restore func()) {
	rows := make(map[string]string)
	for _, table := range dumpedTables {
		dumped, err := store.Query[string](f.t.Context(), f.DB,
			"SELECT coalesce(json_agg(t), '[]')::text FROM "+table+" AS t").One()
		require.NoError(f.t, err)
		rows[table] = dumped
	}
	return func() {
		was, off := f.hardware, f.hardware
		off.Killed = [...]bool{true, true}
		f.Set(off)
		for _, table := range dumpedTables {
			f.exec("DELETE FROM " + table)
			f.exec(fmt.Sprintf(`INSERT INTO %[1]s OVERRIDING SYSTEM VALUE
				SELECT * FROM json_populate_recordset(NULL::%[1]s, $1::text::json)`, table), rows[table])
		}
		f.exec("UPDATE confirmations_database SET incarnation = 'the server of the dump'")
		f.Set(was)
	}
}
