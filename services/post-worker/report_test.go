package postworker

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
)

func TestTemperatures(t *testing.T) {
	hwmon := make(fstest.MapFS)
	for i, sensor := range [][2]string{
		{"k10temp", "61250"}, {"amdgpu", ""}, {"amdgpu", "70000"}, {"drivetemp", "30000"},
	} {
		hwmon[fmt.Sprintf("hwmon%d/name", i)] = &fstest.MapFile{Data: []byte(sensor[0] + "\n")}
		hwmon[fmt.Sprintf("hwmon%d/temp1_input", i)] = &fstest.MapFile{Data: []byte(sensor[1] + "\n")}
	}
	require.Equal(t, map[string]float64{"CPU 0": 61.25, "GPU 1": 70}, temperatures(hwmon))
}

func TestReport_OnlyAFullLaneIsNotIdle(t *testing.T) {
	w := start(t, t.TempDir(), nil)
	w.stop()
	reports := make(chan contract.ReportRequest, 16)
	w.queue.report.set(func(r contract.ReportRequest) (contract.ReportReply, error) {
		reports <- r
		return contract.ReportReply{}, nil
	})
	free, full := &lane{kind: contract.PostCheck, maxJobs: 1, perDevice: 1}, &lane{kind: contract.PostInit}
	full.idle.Store(true)
	group, ctx := actor.NewGroup(t.Context())
	defer group.Stop()
	group.Spawn(func() { w.runLane(ctx, ctx, free) })
	group.Spawn(func() { w.runLane(ctx, ctx, full) })
	require.Eventually(t, func() bool { return free.idle.Load() && !full.idle.Load() }, time.Minute, time.Millisecond)
	group.Stop()
	w.lanes = []*lane{free, full}
	noAddresses := func() []string { return nil }
	w.report(ctx, noAddresses, newConfigurer(w.Service, new(mountWatcher)))
	last := <-reports
	for !last.Stopped {
		last = <-reports
	}
	require.ElementsMatch(t, contract.TaskKinds(), append(last.Idle, contract.PostInit))
}

func TestReport_PausesOnlyWhileTheWorkerIsQuietAndTheQueueAgrees(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := start(t, "", func(c *Config, _ *Deps) { c.Poll, c.Network.LayerDuration = 0, 5*time.Minute })
		defer w.stop()
		var reports atomic.Int64
		var agrees atomic.Bool
		w.queue.report.set(func(r contract.ReportRequest) (contract.ReportReply, error) {
			reports.Add(1)
			return contract.ReportReply{MayPause: r.Quiet && agrees.Load()}, nil
		})
		reportsIn := func(d time.Duration) int64 {
			reports.Store(0)
			time.Sleep(d)
			synctest.Wait()
			return reports.Load()
		}
		w.queue.notices <- contract.WorkerNotice{}
		require.InDelta(t, 120, reportsIn(10*time.Minute), 1)
		agrees.Store(true)
		require.InDelta(t, 10, reportsIn(10*time.Minute), 1)
		w.queue.notices <- contract.WorkerNotice{Work: contract.TaskKinds()}
		require.InDelta(t, 12, reportsIn(time.Minute), 1)
	})
}
