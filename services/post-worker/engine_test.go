package postworker

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// TestPostData_OnDevice initializes data on the OpenCL device of PoCL. Without the
// selected device the cores do it.
func TestPostData_OnDevice(t *testing.T) {
	needs.OpenCL(t)
	for _, c := range []struct {
		provider uint32
		log      string
	}{{0, ""}, {99, "PoST provider not available; using the CPU"}} {
		w := start(t, t.TempDir(), func(cfg *Config, _ *Deps) { cfg.Providers = []uint32{c.provider} })
		w.give(initTask(1, 1, 2))
		end := <-w.queue.finished
		require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
		w.give(proveTask(2, 1))
		end = <-w.queue.finished
		require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
		require.Contains(t, w.logs.text(), c.log)
		require.Equal(t, c.provider == 0, w.devices.pool != nil)
		w.stop()
	}
}
