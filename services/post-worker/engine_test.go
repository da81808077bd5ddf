package postworker

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// TestPostData_OnDevice initializes data on the OpenCL device of PoCL.
func TestPostData_OnDevice(t *testing.T) {
	needs.OpenCL(t)
	w := start(t, t.TempDir(), func(cfg *Config, _ *Deps) { cfg.Providers = []uint32{0} })
	w.give(initTask(1, 1, 2))
	end := <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
	w.give(proveTask(2, 1))
	end = <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
	require.Contains(t, w.logs.text(), "PoST providers opened")
	require.Zero(t, testutil.ToFloat64(w.metrics.providerUnavailable))
}

func TestPostData_WaitsForAMissingDevice(t *testing.T) {
	w := start(t, t.TempDir(), func(cfg *Config, _ *Deps) { cfg.Providers = []uint32{99} })
	require.InDelta(t, 1, testutil.ToFloat64(w.metrics.providerUnavailable), 0)
	w.give(initTask(1, 1, 2))
	require.Eventually(t, func() bool { return w.heartbeat(1).ID == 1 }, 20*time.Second, time.Millisecond)
	require.Never(t, func() bool { return len(w.queue.finished) > 0 }, time.Second, 10*time.Millisecond)
	require.Zero(t, testutil.ToFloat64(w.metrics.labels))
	w.stop()
	require.Equal(t, contract.TaskRetry, (<-w.queue.finished).Outcome)
}
