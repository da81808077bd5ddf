package monitor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store/read/activation"
)

func withData() *facts {
	f := onDisks()
	for i := range f.details {
		f.details[i].DataUnits, f.details[i].DataComplete, f.details[i].Weight = 4, true, 1
	}
	return f
}

// change adds an initialization of the first identity.
func (f *facts) change(units uint32) *activation.Task {
	f.tasks = append(f.tasks, activation.Task{
		ID: 1, Kind: contract.PostInit, State: contract.TaskWaiting, Disk: "a", Units: units, Reserved: 4,
		Created: f.now,
	})
	return &f.tasks[len(f.tasks)-1]
}

func TestChanges_Growth(t *testing.T) {
	f := withData()
	first := []*activation.IdentityStep{&f.steps[0]}
	changes, err := newInventory(f).PlanUnits(first, 8)
	require.NoError(t, err)
	require.Equal(t, 4*f.unitBytes(), changes[0].Bytes)
	_, err = newInventory(f).PlanUnits(first, 9)
	require.ErrorContains(t, err, "has room for 4 more units, not 5")

	f.details[0].Units = 8
	task := f.change(8)
	v := newInventory(f)
	require.Empty(t, v.problems)
	require.Equal(t, "growing from 4 to 8 units", v.identities[0].Storage.Change)
	require.EqualValues(t, 4, v.identities[0].Units)
	require.Equal(t, f.labels(4), v.Work(0).LabelsToInitialize)
	_, err = v.PlanUnits(first, 8)
	require.NoError(t, err, "a repeat needs no more room")

	f.details[0].Units, task.Units = 9, 9
	v = newInventory(f)
	require.Equal(t, "NoRoomForData", v.problems[0].Name)
	require.Zero(t, v.Work(0).LabelsToInitialize)

	f.details[0].Units, f.tasks = 2, nil
	require.Contains(t, newInventory(f).identities[0].Storage.Change, "without a confirmation")
}

func TestChanges_GrowthWaitsForProofs(t *testing.T) {
	for state, problem := range map[contract.TaskState]string{
		contract.TaskWaiting: "TaskWithoutWorker", contract.TaskRunning: "TaskStalled",
	} {
		f := withData()
		f.details[0].Units = 8
		task := f.change(8)
		if task.Created, task.State = f.now.Add(-time.Hour), state; state == contract.TaskRunning {
			task.Heartbeat = &f.now
		}
		task.Done, task.Total, task.Advanced = 1, 2, new(task.Created)
		require.Equal(t, problem, newInventory(f).problems[0].Name)
		f.tasks = append(f.tasks, activation.Task{
			ID: 2, Kind: contract.PostProve, State: contract.TaskRunning, Disk: "a", Created: f.now, Heartbeat: &f.now,
		})
		require.Empty(t, newInventory(f).problems)
	}
}

func TestChanges_Drain(t *testing.T) {
	f := withData()
	require.EqualValues(t, 1, newInventory(f).PlanDrain("a").Copied)
	f.disks[0].Draining, f.disks[0].DrainUnits = true, 12
	task := f.change(4)
	task.MovingTo, task.Done = "b", f.labels(1)
	v := newInventory(f)
	require.Equal(t, "moving to rack1:b", v.identities[0].Storage.Change)
	require.Equal(t, 9*f.unitBytes(), v.Work(0).Disks[0].Drain.Done)
	require.Zero(t, v.Work(0).LabelsToInitialize, "a copy needs no GPU")

	f.disks[0].Status.Error, f.details[0].DataComplete = "dead", false
	v = newInventory(f)
	require.Equal(t, f.labels(3), v.Work(0).LabelsToInitialize)
	require.EqualValues(t, 1, v.PlanDrain("a").Initialized)

	f.steps[0].Step, f.tasks = activation.StepRetired, nil
	drain := newInventory(f).Work(0).Disks[0].Drain
	require.Equal(t, drain.Total, drain.Done)
}

func TestFindDisk_PrefersTheMissingOne(t *testing.T) {
	f := withData()
	f.disks[1].Place, f.disks[1].Mounted = f.disks[0].Place, false
	found, err := newInventory(f).FindDisk("rack1:a", false)
	require.NoError(t, err)
	require.Equal(t, "b", found.Name)
	f.disks[1].Place.Worker = "rack2"
	_, err = newInventory(f).FindDisk("a", false)
	require.ErrorContains(t, err, "several disks")
}
