package postworker

import (
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/prometheus/common/expfmt"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/gpuworker"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/workertest"
	"github.com/smeshery/smeshery/pkg/post"
)

// hooked is a device that calls a function with each range that it has computed.
type hooked struct {
	provider.Engine
	hook func(out []byte)
}

func (h hooked) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	defer h.hook(out)
	return h.Engine.Labels(job, out)
}

// gpuWorker runs a GPU worker on the cores, and returns its address.
func gpuWorker(t *testing.T, certs string, hook func(out []byte)) net.Addr {
	devices, err := provider.Devices([]uint32{provider.CPU}, 1)
	require.NoError(t, err)
	devices[0].Engine = hooked{devices[0].Engine, hook}
	s, err := gpuworker.Listen(t.Context(), gpuworker.ServerConfig{
		Address: "127.0.0.1:0", Certs: certs, Devices: devices, Log: slog.New(slog.DiscardHandler),
	})
	require.NoError(t, err)
	var running sync.WaitGroup
	running.Go(func() { assert.NoError(t, s.Run(t.Context())) })
	t.Cleanup(running.Wait)
	return s.Addr()
}

// nameGPUWorkers changes the node's list, and waits until the worker has adopted it.
func (w *world) nameGPUWorkers(t *testing.T, names ...string) {
	changes := func() int { return strings.Count(w.logs.text(), "GPU workers changed") }
	before := changes()
	w.queue.mu.Lock()
	w.queue.gpuWorkers = names
	w.queue.mu.Unlock()
	require.Eventually(t, func() bool { return changes() > before }, time.Minute, time.Millisecond)
}

func TestPostData_FollowsTheNodesListOfGPUWorkers(t *testing.T) {
	w := start(t, t.TempDir(), nil)
	w.nameGPUWorkers(t, "127.0.0.1:1")
	w.give(initTask(1, 1, 2))
	require.Eventually(t, func() bool { return strings.Contains(w.logs.text(), "GPU worker dropped") },
		time.Minute, time.Millisecond)

	w.nameGPUWorkers(t)
	end := <-w.queue.finished
	require.Equal(t, contract.TaskRetry, end.Outcome, end.Text)
	require.Zero(t, end.Delay)
	w.give(initTask(2, 1, 2))
	end = <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
}

func TestPostData_OnGPUWorkers(t *testing.T) {
	serverDir, clientDir := workertest.Pair(t)
	available := make(chan struct{})
	liar := gpuWorker(t, serverDir, func(out []byte) { clear(out) }).String()
	honest := gpuWorker(t, serverDir, func([]byte) {
		select {
		case <-available:
		case <-t.Context().Done():
		}
	}).String()
	registry := prometheus.NewPedanticRegistry()
	w := start(t, t.TempDir(), func(cfg *Config, deps *Deps) {
		cfg.CertDir, deps.Registry = clientDir, registry
	})
	w.nameGPUWorkers(t, liar, honest)

	w.give(initTask(1, 1, 2))
	require.Eventually(t, func() bool { return strings.Contains(w.logs.text(), "GPU worker dropped") },
		time.Minute, time.Millisecond)
	require.Empty(t, w.queue.finished, "it does not use its own cores")
	close(available)
	end := <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
	w.give(proveTask(2, 1))
	end = <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)

	const name = prefix + "gpu_worker_dropped"
	text, err := testutil.CollectAndFormat(registry, expfmt.TypeTextPlain, name)
	require.NoError(t, err)
	require.Contains(t, string(text), name+`{reason="wrong_labels",worker="`+liar+`"} 1`)
	require.NotContains(t, string(text), honest+`"`)
}

func TestRepair_UsesGPUWorkersForMuchDamage(t *testing.T) {
	needs.Time(t)
	serverDir, clientDir := workertest.Pair(t)
	var computed atomic.Int64
	address := gpuWorker(t, serverDir, func(out []byte) { computed.Add(int64(len(out))) }).String()
	w, dir := inOneFile(t, func(c *Config, _ *Deps) { c.CertDir = clientDir })
	w.nameGPUWorkers(t, address)
	whole, name := snapshot(t, dir), postdata.FileName(0)
	repair := func(task uint64, size int) int {
		labels := []byte(whole[name])
		clear(labels[4096:][:size])
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), labels, 0o600))
		before := computed.Load()
		w.mustRepair(t, task, contract.TaskDone)
		require.Equal(t, whole, snapshot(t, dir))
		return int(computed.Load() - before)
	}
	require.Zero(t, repair(2, 4096))
	require.GreaterOrEqual(t, repair(4, 30_000), 30_000)
	require.NoError(t, os.RemoveAll(clientDir))
	repair(6, 30_000)
	require.Contains(t, w.logs.text(), "repairing a file on this machine")
}

// vanished is a stream without GPU workers.
type vanished chan struct{}

func (v vanished) Labels(post.LabelJob, []byte) (post.NonceSearch, error) {
	<-v
	return post.NonceSearch{}, gpuworker.ErrStopped
}

func TestRepair_OutlivesItsGPUWorkers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stream, began := make(vanished), time.Now()
		f := &fallback{
			engine: stream, stop: func() { close(stream) }, release: func() {},
			next: func(error) (post.Engine, uint64, func()) { return cpu.New(1), 1, nil },
		}
		for range 2 {
			_, err := f.Labels(post.LabelJob{N: 2}, make([]byte, post.LabelSize))
			require.NoError(t, err)
			require.Equal(t, gpuBatchTimeout, time.Since(began))
		}
	})
}
