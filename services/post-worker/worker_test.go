package postworker

import (
	"bytes"
	"context"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/powserver"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/powtest"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

var pow = powtest.Shared

type world struct {
	*Service
	queue *fakeQueue
	dir   string
	logs  *logs
	stop  func()
}

// logs stores lines for tests.
type logs struct {
	mu sync.Mutex
	bytes.Buffer
}

func (l *logs) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.Buffer.Write(b)
}

func (l *logs) text() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.String()
}

func small() network.Params {
	p := network.Fastnet()
	p.Post.LabelsPerUnit = 256
	return p
}

func start(t *testing.T, dir string, change func(*Config, *Deps)) *world {
	t.Helper()
	return startAfter(t, dir, 0, change)
}

// startAfter starts a worker at a place where data of lost identities was.
func startAfter(t *testing.T, dir string, lost uint32, change func(*Config, *Deps)) *world {
	t.Helper()
	w := &world{dir: dir, logs: new(logs), queue: newFakeQueue()}
	w.queue.lost.Store(lost)
	cfg := Config{
		Network: small(), Place: "host", Batch: 16, MaxFileSize: 1024, Proving: settings.Proving{Threads: 1},
		Heartbeat: 10 * time.Millisecond, Poll: 10 * time.Millisecond, Retry: 7 * time.Second,
		Storage: settings.Storage{AllowSystemDisk: true},
	}
	if dir != "" {
		cfg.Disks = []settings.Disk{{Path: dir, Create: true}}
	}
	deps := Deps{
		Queue: w.queue, Log: slog.New(slog.NewTextHandler(w.logs, nil)),
		Pow: pow, Registry: prometheus.NewRegistry(),
	}
	if change != nil {
		change(&cfg, &deps)
	}
	var err error
	w.Service, err = New(cfg, deps)
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- w.Run(ctx) }()
	w.stop = sync.OnceFunc(func() { cancel(); require.NoError(t, <-ended) })
	t.Cleanup(w.stop)
	require.Eventually(t, func() bool { return w.Ready() == nil }, 20*time.Second, time.Millisecond)
	return w
}

func (w *world) give(t contract.Task) {
	w.queue.mu.Lock()
	w.queue.waiting = append(w.queue.waiting, t)
	w.queue.mu.Unlock()
	w.queue.notices <- contract.WorkerNotice{Work: []contract.TaskKind{t.Kind}}
}

func (w *world) heartbeat(id uint64) contract.Heartbeat {
	w.queue.mu.Lock()
	defer w.queue.mu.Unlock()
	return w.queue.heartbeats[id]
}

func node(n byte) wire.NodeID { return wire.NodeID{n, 9} }

func initTask(id uint64, n byte, units uint32) contract.Task {
	return contract.Task{
		ID: id, Attempt: 1, Kind: contract.PostInit, Node: node(n),
		Input: protobuf.MustMarshal(&contract.PostInitInput{Commitment: wire.ATXID{1}, Units: units}),
	}
}

func proveTask(id uint64, n byte) contract.Task {
	return contract.Task{
		ID: id, Attempt: 1, Kind: contract.PostProve,
		Node: node(n), Input: protobuf.MustMarshal(&contract.PostProveInput{Challenge: wire.Hash32{4}}),
	}
}

// initializeData initializes a directory as another tool would.
func initializeData(t *testing.T, dir string, id wire.NodeID, commitment wire.ATXID, units uint32) {
	n := small()
	session, err := postdata.Open(postdata.Options{
		Dir: postdata.At(dir), NodeID: id, CommitmentATX: commitment, NumUnits: units, MaxFileSize: 2048, BatchSize: 64,
		Params: atx.PostParams(&n), Engine: cpu.New(1),
	})
	require.NoError(t, err)
	require.NoError(t, session.Run(t.Context()))
}

func snapshot(t *testing.T, dir string) map[string]string {
	out := make(map[string]string)
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)
	for _, e := range entries {
		if raw, err := os.ReadFile(filepath.Join(dir, e.Name())); err == nil {
			out[e.Name()] = string(raw)
		}
	}
	return out
}

func TestPostData_IsMadeAndProved(t *testing.T) {
	w := start(t, t.TempDir(), nil)
	w.give(initTask(1, 1, 2))
	end := <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
	var data contract.PostData
	require.NoError(t, protobuf.Unmarshal(end.Result, &data))
	require.Equal(t, node(1), data.Node)
	require.True(t, data.Complete)
	require.Equal(t, 2*data.LabelsPerUnit*post.LabelSize, data.Files.Bytes)
	initialized := data
	data.Files = nil
	w.give(proveTask(2, 1))
	end = <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
	var proof contract.PostProveResult
	require.NoError(t, protobuf.Unmarshal(end.Result, &proof))
	require.Equal(t, data, proof.Data)
	// The next worker announces the data.
	w.stop()
	next := start(t, w.dir, nil)
	announced := <-next.queue.announced
	require.Equal(t, []contract.PostData{initialized}, summarize(announced.Copies).readable)
	require.Equal(t, w.disks.list()[0].offeredSecret(), announced.Disk)
	require.NotEqual(t, w.worker.Process(), next.worker.Process())
}

func TestPostData_IsNeverHarmed(t *testing.T) {
	dir := t.TempDir()
	of := func(n byte) string { return filepath.Join(dir, node(n).String()) }
	initializeData(t, of(1), node(7), wire.ATXID{1}, 2) // another identity's
	initializeData(t, of(2), node(2), wire.ATXID{1}, 3)
	initializeData(t, of(3), node(3), wire.ATXID{1}, 2)
	require.NoError(t, os.MkdirAll(of(4), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(of(4), post.MetadataFile), []byte("{"), 0o600))
	before := []map[string]string{snapshot(t, of(1)), snapshot(t, of(2)), snapshot(t, of(3)), snapshot(t, of(4))}
	w := start(t, dir, nil)
	announced := <-w.queue.announced
	require.Len(t, summarize(announced.Copies).readable, 3)
	require.Len(t, summarize(announced.Copies).damaged, 1)
	for _, c := range []struct {
		task contract.Task
		says string
	}{
		{initTask(1, 1, 2), "the data belongs to another identity"},
		{proveTask(2, 1), "the data belongs to another identity"},
		{initTask(3, 2, 2), "has 3 units, the task 2"},
		{initTask(5, 4, 2), "bad metadata"},
		{initTask(6, 5, 99), "99 units, at most"},
		{proveTask(7, 6), "metadata file is missing"},
		{contract.Task{ID: 8, Kind: contract.PostProve, Input: []byte{0xff}}, "input"},
	} {
		w.give(c.task)
		end := <-w.queue.finished
		require.Equal(t, c.task.ID, end.ID)
		require.Equal(t, contract.TaskFailed, end.Outcome, end.Text)
		require.Contains(t, end.Text, c.says)
	}
	require.Equal(t, before, []map[string]string{
		snapshot(t, of(1)), snapshot(t, of(2)), snapshot(t, of(3)), snapshot(t, of(4)),
	})
}

// A proof that is open keeps its size, although the labels for more units are complete.
func TestResize_WaitsForTheProof(t *testing.T) {
	dir := t.TempDir()
	initializeData(t, dir, node(1), wire.ATXID{1}, 2)
	w := start(t, dir, nil)
	proof := &job{task: new(proveTask(9, 1)), cancel: func(error) {}}
	w.running.add(proof)
	require.Contains(t, w.mustEnd(t, initTask(1, 1, 3), contract.TaskRetry).Text, "is being proved")
	w.disks.list()[0].rescan(t.Context())
	announced := w.untilAnnounced(t, func(r *contract.AnnounceRequest) bool {
		return len(summarize(r.Copies).readable) == 1 && summarize(r.Copies).readable[0].Growing == 3
	})
	require.True(t, summarize(announced.Copies).readable[0].Complete)
	require.EqualValues(t, 2, summarize(announced.Copies).readable[0].Units)
	w.running.remove(proof)
	var data contract.PostData
	require.NoError(t, protobuf.Unmarshal(w.mustEnd(t, initTask(2, 1, 3), contract.TaskDone).Result, &data))
	require.Equal(t, []uint32{3, 0}, []uint32{data.Units, data.Growing})
}

// Existing data keeps its commitment, also in the layout of a node with one identity.
func TestPostData_ExistingIsUsed(t *testing.T) {
	dir := t.TempDir()
	initializeData(t, dir, node(1), wire.ATXID{42}, 2)
	w := start(t, dir, nil)
	require.Len(t, summarize((<-w.queue.announced).Copies).readable, 1)
	w.give(initTask(1, 1, 2))
	end := <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
	var data contract.PostData
	require.NoError(t, protobuf.Unmarshal(end.Result, &data))
	require.Equal(t, wire.ATXID{42}, data.Commitment)
}

// Operators may choose another directory and file size, and delete the data, but nothing beside it.
func TestPostData_OtherDirectoryAndDeletion(t *testing.T) {
	allowed := t.TempDir()
	w := start(t, allowed, nil)
	<-w.queue.announced
	elsewhere := filepath.Join(allowed, "other", "disk")
	wish := func(id uint64, dir string) contract.Task {
		task := initTask(id, 1, 2)
		task.Input = protobuf.MustMarshal(&contract.PostInitInput{
			Commitment: wire.ATXID{1}, Units: 2, Dir: dir, MaxFileSize: 4096,
		})
		return task
	}
	w.give(wish(1, elsewhere))
	require.Equal(t, contract.TaskDone, (<-w.queue.finished).Outcome)
	require.NoError(t, os.WriteFile(filepath.Join(elsewhere, "identity.key"), []byte("mine"), 0o600))
	files := snapshot(t, elsewhere)
	require.Len(t, files, 4) // 8 KiB of labels in two files, the metadata, and the one beside them
	w.give(proveTask(2, 1))
	require.Equal(t, contract.TaskDone, (<-w.queue.finished).Outcome)
	t.Run("a second directory, or one outside the disk, is refused", func(t *testing.T) {
		for id, c := range map[uint64]struct{ dir, says string }{
			3: {filepath.Join(allowed, "third"), "already has data"},
			4: {"relative", "--disk"}, 5: {t.TempDir(), "--disk"},
			6: {allowed + "/../other", "--disk"}, 7: {allowed + "-not", "--disk"},
		} {
			w.give(wish(id, c.dir))
			end := <-w.queue.finished
			require.Equal(t, contract.TaskFailed, end.Outcome)
			require.Contains(t, end.Text, c.says)
		}
	})
	w.stop()
	w = start(t, w.dir, nil)
	require.Len(t, summarize((<-w.queue.announced).Copies).readable, 1)
	t.Run("data of another identity is not deleted", func(t *testing.T) {
		initializeData(t, filepath.Join(w.dir, node(2).String()), node(7), wire.ATXID{1}, 2)
		w.give(contract.Task{ID: 5, Attempt: 1, Kind: contract.PostDelete, Node: node(2)})
		end := <-w.queue.finished
		require.Equal(t, contract.TaskFailed, end.Outcome)
		require.Contains(t, end.Text, ErrOtherIdentity.Error())
		require.NotEmpty(t, snapshot(t, filepath.Join(w.dir, node(2).String())))
	})
	t.Run("a deletion leaves other files", func(t *testing.T) {
		for id := uint64(6); id < 8; id++ { // a repeat finds nothing to do
			w.give(contract.Task{ID: id, Attempt: 1, Kind: contract.PostDelete, Node: node(1)})
			end := <-w.queue.finished
			require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
			require.Equal(t, map[string]string{"identity.key": "mine"}, snapshot(t, elsewhere))
			require.NoFileExists(t, filepath.Join(w.dir, node(1).String()))
		}
	})
}

func TestDisk_Full(t *testing.T) {
	needs.Root(t)
	disk := smalldisk.New(t, 1)
	gate := make(chan struct{}, 1024)
	w := start(t, filepath.Join(disk.Dir, "post"), func(_ *Config, d *Deps) {
		d.Engine = func() post.Engine { return &gated{cpu.New(1), gate} }
	})
	dir := filepath.Join(w.dir, node(1).String())
	w.give(initTask(1, 1, 2))
	for range 4 { // batches of the first file, which fits; the second does not
		gate <- struct{}{}
	}
	require.Eventually(t, func() bool {
		info, err := os.Stat(filepath.Join(dir, postdata.FileName(0)))
		return err == nil && info.Size() == 1024
	}, 20*time.Second, time.Millisecond)
	disk.Fill()
	close(gate)
	end := <-w.queue.finished
	require.Equal(t, contract.TaskRetry, end.Outcome)
	require.Contains(t, end.Text, "run out of space")
	require.EqualValues(t, 7000, end.Delay)
	require.False(t, end.Release) // a file is here
	first := filepath.Join(dir, postdata.FileName(0))
	made, err := os.Stat(first)
	require.NoError(t, err)
	disk.Free()
	w.give(initTask(2, 1, 2))
	end = <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
	after, err := os.Stat(first)
	require.NoError(t, err)
	require.Equal(t, made.ModTime(), after.ModTime())

	// A directory that cannot be made: another disk may have the identity.
	disk.ReadOnly(true)
	w.give(initTask(3, 2, 2))
	end = <-w.queue.finished
	require.Equal(t, contract.TaskRetry, end.Outcome)
	require.True(t, end.Release)
}

func TestProve_WrongLabels(t *testing.T) {
	dir := t.TempDir()
	of := filepath.Join(dir, node(1).String())
	initializeData(t, of, node(1), wire.ATXID{1}, 2)
	for name, raw := range snapshot(t, of) {
		if name != post.MetadataFile {
			b := []byte(raw)
			for i := post.LabelSize; i < len(b)-post.LabelSize; i++ { // the ends are compared with the metadata
				b[i] ^= byte(i*7 + 1)
			}
			require.NoError(t, os.WriteFile(filepath.Join(of, name), b, 0o600))
		}
	}
	w := start(t, dir, nil)
	w.give(proveTask(1, 1))
	end := <-w.queue.finished
	require.Equal(t, contract.TaskFailed, end.Outcome)
	require.Contains(t, end.Text, postdata.ErrInvalidProof.Error())
	require.NoError(t, os.Truncate(filepath.Join(of, postdata.FileName(0)), 16))
	w.give(proveTask(2, 1))
	end = <-w.queue.finished
	require.Equal(t, contract.TaskFailed, end.Outcome)
	require.Contains(t, end.Text, "not complete")
}

// gated makes labels when the test allows it.
type gated struct {
	post.Engine
	gate chan struct{}
}

func (g *gated) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	<-g.gate
	return g.Engine.Labels(job, out)
}

func TestTasks_AreCancelled(t *testing.T) {
	gate := make(chan struct{}, 1024)
	w := start(t, t.TempDir(), func(_ *Config, d *Deps) {
		d.Engine = func() post.Engine { return &gated{cpu.New(1), gate} }
	})
	initializeData(t, filepath.Join(w.dir, node(2).String()), node(2), wire.ATXID{1}, 2)
	w.give(initTask(1, 1, 2))
	gate <- struct{}{}
	require.Eventually(t, func() bool { return w.heartbeat(1).Done > 0 }, 20*time.Second, time.Millisecond)
	require.EqualValues(t, 512, w.heartbeat(1).Total)
	// Initializing data delays other initializations, but no proofs.
	w.give(initTask(2, 3, 2))
	w.give(proveTask(3, 2))
	end := <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
	require.EqualValues(t, 3, end.ID)
	w.queue.mu.Lock()
	w.queue.stop = []uint64{1, 77}
	for _, r := range w.queue.requests {
		require.True(t, r.Max <= 1 || !slices.Contains(r.Kinds, contract.PostInit), r)
	}
	w.queue.mu.Unlock()
	require.Eventually(t, func() bool { return w.running.cancelled(1) }, 20*time.Second, time.Millisecond)
	close(gate)
	end = <-w.queue.finished // of the second one: the first is not finished
	require.EqualValues(t, 2, end.ID)
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
	require.Contains(t, w.logs.text(), "task cancelled")

	late := proveTask(4, 2)
	late.Timeout = 1
	late.Node = node(2)
	w.give(late)
	w.give(proveTask(5, 2))
	for {
		if end = <-w.queue.finished; end.ID == 5 {
			break // the late one may have been in time
		}
	}
}

func TestInitialize_DelaysNeitherDeletionsNorUrgentData(t *testing.T) {
	gate := make(chan struct{})
	w := start(t, t.TempDir(), func(_ *Config, d *Deps) {
		d.Engine = func() post.Engine { return &gated{cpu.New(1), gate} }
	})
	defer close(gate)
	w.give(initTask(1, 1, 2))
	require.Eventually(t, func() bool {
		w.queue.mu.Lock()
		defer w.queue.mu.Unlock()
		return w.queue.heartbeats[1].Total > 0 && slices.ContainsFunc(w.queue.requests,
			func(r contract.AcquireRequest) bool { return r.WithoutEngine && r.Kinds[0] == contract.PostInit })
	}, 20*time.Second, time.Millisecond, "the queue can displace the task")
	w.mustEnd(t, contract.Task{ID: 2, Kind: contract.PostDelete, Node: node(2)}, contract.TaskDone)
	end := w.mustEnd(t, contract.Task{ID: 3, Kind: contract.PostDelete, Node: node(1)}, contract.TaskRetry)
	require.Contains(t, end.Text, "is being initialized")
}

func (r *running) cancelled(id uint64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	j, ok := r.tasks[id]
	return ok && j.stopped.Load()
}

func TestStop_RequeuesTasks(t *testing.T) {
	gate := make(chan struct{}, 1024)
	w := start(t, t.TempDir(), func(_ *Config, d *Deps) {
		d.Engine = func() post.Engine { return &gated{cpu.New(1), gate} }
	})
	w.give(initTask(1, 1, 2))
	gate <- struct{}{}
	require.Eventually(t, func() bool { return w.heartbeat(1).Done > 0 }, 20*time.Second, time.Millisecond)
	stopped := make(chan struct{})
	go func() { defer close(stopped); w.stop() }()
	require.Eventually(t, func() bool { return w.running.cancelled(1) }, 20*time.Second, time.Millisecond)
	close(gate)
	end := <-w.queue.finished
	require.Equal(t, contract.TaskRetry, end.Outcome)
	require.Zero(t, end.Delay)
	<-stopped
	require.Error(t, w.Ready())
	next := start(t, w.dir, nil)
	require.Len(t, summarize((<-next.queue.announced).Copies).readable, 1) // what is there already
	next.give(initTask(1, 1, 2))
	require.Equal(t, contract.TaskDone, (<-next.queue.finished).Outcome)
}

// exploding panics.
type exploding struct{}

func (exploding) Labels(post.LabelJob, []byte) (post.NonceSearch, error) { panic("boom") }

func TestTasks_PanicIsRetried(t *testing.T) {
	w := start(t, t.TempDir(), func(_ *Config, d *Deps) { d.Engine = func() post.Engine { return exploding{} } })
	w.give(initTask(1, 1, 2))
	end := <-w.queue.finished
	require.Equal(t, contract.TaskRetry, end.Outcome)
	require.Contains(t, end.Text, "boom")
}

func TestNew_ReportsAllProblems(t *testing.T) {
	_, err := New(Config{
		Proving: settings.Proving{Nonces: 3}, MaxFileSize: 5, Kinds: []contract.TaskKind{contract.PostInit, "Dig"},
	}, Deps{})
	for _, what := range []string{
		"network", "nonces", "max file size", `"Dig" is unknown`, "needs a disk", "deps",
	} {
		require.ErrorContains(t, err, what)
	}
}

// A worker without a disk still solves.
func TestWorker_WithoutDisk(t *testing.T) {
	w := start(t, "", nil)
	in := &contract.K2PowInput{Group: 2, Difficulty: small().Post.PowDifficulty}
	w.give(contract.Task{ID: 1, Kind: contract.K2Pow, Node: node(1), Input: protobuf.MustMarshal(in)})
	require.Equal(t, contract.TaskDone, (<-w.queue.finished).Outcome)
	w.queue.mu.Lock()
	defer w.queue.mu.Unlock()
	for _, r := range w.queue.requests {
		require.Empty(t, r.Disks)
		require.NotContains(t, r.Kinds, contract.PostInit)
	}
}

func TestAttack_K2PowIsTakenAndNeverSolved(t *testing.T) {
	dir := t.TempDir()
	initializeData(t, filepath.Join(dir, node(1).String()), node(1), wire.ATXID{1}, 2)
	w := start(t, dir, func(c *Config, _ *Deps) { c.RemoteK2Pow = settings.ClusterPow })
	w.queue.k2pow.set(func(contract.K2PowRequest) (contract.K2PowReply, error) { return contract.K2PowReply{}, nil })
	w.give(proveTask(1, 1))
	end := <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
}

func TestRemotePow_AServerSolves(t *testing.T) {
	dir := t.TempDir()
	initializeData(t, filepath.Join(dir, node(1).String()), node(1), wire.ATXID{1}, 2)
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	solver := &counted{Pow: pow}
	ended := make(chan error, 1)
	ctx, cancel := context.WithCancel(t.Context())
	go func() { ended <- powserver.Serve(ctx, l, solver) }()
	w := start(t, dir, func(c *Config, _ *Deps) { c.RemoteK2Pow, c.Nonces = "http://"+l.Addr().String(), 32 })
	w.give(proveTask(1, 1))
	end := <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
	cancel()
	require.NoError(t, <-ended)
	require.Equal(t, 2, solver.solved)
}

// counted counts the solved tasks.
type counted struct {
	Pow
	solved int
}

func (c *counted) Solve(ctx context.Context, task post.PowTask) (uint64, error) {
	c.solved++
	return c.Pow.Solve(ctx, task)
}
