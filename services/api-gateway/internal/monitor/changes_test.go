package monitor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

func withData() *farmRows {
	f := onDisks()
	id := wire.NodeID{9} // the zero id is no identity's
	f.steps[0].Node, f.details[0].Node = id, id
	f.addKey(id)
	for i := range f.details {
		f.details[i].DataComplete, f.details[i].Weight, f.disks[i].Listed = true, 1, true
		c := f.copyOn(i)
		f.datasets = append(f.datasets, farm.Dataset{
			Node: f.details[i].Node, Choice: farm.Choice{Labels: c.Labels, Finished: true},
			Copies: []farm.Copy{c}, ATXUnits: 4, HasWorked: true,
		})
	}
	return f
}

// copyOn returns a verified copy of four units.
func (r *farmRows) copyOn(disk int) farm.Copy {
	at, size := r.disks[disk].Location(), 4*r.unitBytes()
	at.Dir = "/data"
	return farm.Copy{
		Labels: farm.Labels{Location: at, Commitment: wire.ATXID{1}, Units: 4, Complete: true},
		ID:     int64(1 + disk), Bytes: size, Extent: size, Verified: &r.now, Adopted: true,
	}
}

// change adds an initialization of the first identity.
func (r *farmRows) change(units uint32) *activation.Task {
	r.tasks = append(r.tasks, activation.Task{
		ID: 1, Kind: contract.PostInit, State: contract.TaskStateWaiting, Disk: "a", Units: units,
		Created: r.now, Node: r.steps[0].Node,
	})
	return &r.tasks[len(r.tasks)-1]
}

func TestChanges_Growth(t *testing.T) {
	resize := func(f *farmRows, units uint32) ([]*pb.SizeChange, error) {
		return placedView(f).PlanUnits([]*activation.IdentityStep{&f.steps[0]}, f.datasets, units)
	}
	growingTo := func(units uint32) *farmRows {
		f := withData()
		f.datasets[0].Options.Units = units
		f.change(units)
		return f
	}
	t.Run("a dry run counts the new labels", func(t *testing.T) {
		f := withData()
		changes, err := resize(f, 8)
		require.NoError(t, err)
		require.Equal(t, 4*f.unitBytes(), changes[0].Bytes)
	})
	t.Run("a dry run refuses more than the disk has", func(t *testing.T) {
		_, err := resize(withData(), 9)
		require.ErrorContains(t, err, "has free space for 4 more units, not 5")
	})
	t.Run("the identity keeps its size meanwhile", func(t *testing.T) {
		f := growingTo(8)
		v := placedView(f)
		require.Empty(t, v.problems)
		require.Equal(t, "growing from 4 to 8 units", v.identities[0].Storage.Change)
		require.EqualValues(t, 4, v.identities[0].Units)
		require.Equal(t, f.labels(4), v.Work(0).LabelsToInitialize)
	})
	t.Run("a repeat needs no more free space", func(t *testing.T) {
		_, err := resize(growingTo(8), 8)
		require.NoError(t, err)
	})
	t.Run("a growth without free space is a problem", func(t *testing.T) {
		v := placedView(growingTo(9))
		require.Equal(t, "NoSpaceForData", v.problems[0].Name)
		require.Zero(t, v.Work(0).LabelsToInitialize)
	})
	t.Run("fewer units wait for a confirmation", func(t *testing.T) {
		f := withData()
		f.datasets[0].Options.Units = 2
		require.Contains(t, placedView(f).identities[0].Storage.Change, "without confirmation")
	})
}

func TestChanges_GrowthWaitsForProofs(t *testing.T) {
	for state, problem := range map[contract.TaskState]string{
		contract.TaskStateWaiting: "TaskWithoutWorker", contract.TaskStateRunning: "TaskStalled",
	} {
		t.Run(problem, func(t *testing.T) {
			f := withData()
			f.datasets[0].Options.Units = 8
			task := f.change(8)
			task.Created, task.State = f.now.Add(-time.Hour), state
			if state == contract.TaskStateRunning {
				task.Heartbeat = &f.now
			}
			task.Done, task.Total, task.Advanced = 1, 2, new(task.Created)
			require.Equal(t, problem, placedView(f).problems[0].Name)
			f.tasks = append(f.tasks, activation.Task{
				ID: 2, Kind: contract.PostProve, State: contract.TaskStateRunning, Disk: "a",
				Created: f.now, Heartbeat: &f.now,
				Node: task.Node,
			})
			require.Empty(t, placedView(f).problems)
		})
	}
}

func TestChanges_LabelsOfAGrowthAreNamed(t *testing.T) {
	f := withData()
	h := &f.datasets[0]
	h.Copies[0].Growing, h.Copies[0].Bytes = 40, 20*f.unitBytes()
	planned := func() []uint64 {
		changes, err := placedView(f).PlanUnits([]*activation.IdentityStep{&f.steps[0]}, f.datasets, 6)
		require.NoError(t, err)
		return []uint64{changes[0].Bytes / f.unitBytes(), changes[0].Deletable / f.unitBytes()}
	}
	require.Equal(t, []uint64{14, 14}, planned())
	require.Equal(t, 16*f.unitBytes(), placedView(f).identities[0].Storage.Unconfirmed)
	h.Tasks = []farm.CopyTask{{
		Work:    farm.Work{Kind: contract.PostInit, Units: 40, Target: h.Location},
		Running: true, Done: f.labels(21),
	}}
	require.Equal(t, []uint64{15, 34}, planned())
}

func TestChanges_Drain(t *testing.T) {
	f := withData()
	planned := func() *Moves {
		plan, err := placedView(f).PlanDrain([]*farm.Disk{&f.disks[0]}, contract.DrainRequest{},
			f.moveInput(f.datasets))
		require.NoError(t, err)
		return plan
	}
	require.EqualValues(t, 1, planned().Copied)
	f.disks[0].Draining, f.disks[0].DrainUnits = true, 12
	task := f.change(4)
	task.MovingTo, task.Done = "b", f.labels(1)
	task.HasSource = true
	f.datasets[0].Tasks = []farm.CopyTask{{
		Work:    farm.Work{Kind: contract.PostInit, Units: 4, Target: f.disks[1].Location()},
		Running: true, Done: task.Done,
	}}
	v := placedView(f)
	require.Equal(t, "moving to rack1:b", v.identities[0].Storage.Change)
	require.Equal(t, 9*f.unitBytes(), v.Work(0).Disks[0].Drain.Done)
	require.Zero(t, v.Work(0).LabelsToInitialize, "a copy needs no GPU")

	f.disks[0].Status.Error, f.details[0].DataComplete = "dead", false
	task.HasSource = false
	require.Zero(t, placedView(f).Work(0).LabelsToInitialize, "nor does a copy that waits for its source")
	require.Contains(t, placedView(f).Work(0).Disks[0].DrainObstacle, "smeshery disk drain rack1:a")
	task.MayCompute = true
	require.Equal(t, f.labels(3), placedView(f).Work(0).LabelsToInitialize)
	require.EqualValues(t, 1, planned().Initialized())
	f.datasets[0].Signing = signing.Exported
	require.Contains(t, planned().Obstacle, "/data is the only good copy")
}

func TestDrain_EndsOnlyWithAVerifiedCopy(t *testing.T) {
	for state, change := range map[string]func(*farm.Dataset){
		"duplicate": func(h *farm.Dataset) { h.Signing = signing.OtherSigner },
		"retired":   func(h *farm.Dataset) { h.Signing = signing.Exported },
		"keyless":   func(h *farm.Dataset) { h.Node, h.HasWorked = wire.NodeID{7}, false },
	} {
		t.Run(state, func(t *testing.T) {
			f := withData()
			h := &f.datasets[0]
			change(h)
			f.disks[0].Draining = true
			removable := func() bool {
				p := placedView(f).Work(0).Disks[0].Drain
				return p.Done == p.Total
			}
			require.False(t, removable(), state)
			h.Copies[0].Origin = 5
			h.Copies[0].SpareFor = f.copyOn(1).ID
			for why, spoil := range map[string]func(*farm.Copy){
				"not sampled":      func(c *farm.Copy) { c.Verified = nil },
				"sampled long ago": func(c *farm.Copy) { c.Due = true },
				"smaller":          func(c *farm.Copy) { c.Units = 3 },
				"other labels":     func(c *farm.Copy) { c.Commitment[1]++ },
				"the same files":   func(c *farm.Copy) { c.Origin = 5 },
			} {
				h.Copies = append(h.Copies[:1], f.copyOn(1))
				spoil(&h.Copies[1])
				require.False(t, removable(), why)
			}
			h.Copies[1] = f.copyOn(1)
			h.Copies[0].SpareFor = 0
			require.False(t, removable(), "the new copy was not verified without the old one")
			h.Copies[0].SpareFor = h.Copies[1].ID
			require.True(t, removable(), state)
			listed := placedView(f).Work(0).Copies
			old := listed[len(listed)-1]
			require.Equal(t, []any{state, "rack1:a", true}, []any{old.State, old.Place, old.Spare})
			for _, f.disks[0].Status = range []contract.DiskStatus{{Warning: "unreadable"}, {KeyFile: "identity.key"}} {
				require.False(t, removable(), state)
			}
		})
	}
}

func TestFindDisk_PrefersTheMissingOne(t *testing.T) {
	f := withData()
	f.disks[1].Place, f.disks[1].Mounted = f.disks[0].Place, false
	found, err := placedView(f).FindDisk("rack1:a", AwaitsDrain)
	require.NoError(t, err)
	require.Equal(t, "b", found.Name)

	f.disks[1].Identities = 0
	found, err = placedView(f).FindDisk("rack1:a", AwaitsDrain, IsMounted)
	require.NoError(t, err)
	require.Equal(t, "a", found.Name, "no identity needs the missing disk")

	f.disks[1].Place.Worker = "rack2"
	_, err = placedView(f).FindDisk("a", AwaitsDrain)
	require.ErrorContains(t, err, "several disks")
}
