package monitor

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// onDisks returns the healthy identities between gaps, each on a disk of its own that has free space for four more
// units.
func onDisks() *farmRows {
	f := healthy()
	f.tasks, f.details, f.disks = nil, nil, nil
	for i, name := range []string{"a", "b"} {
		f.details = append(f.details, activation.LocalDetails{Node: wire.NodeID{byte(i)}, Disk: name})
		f.disks = append(f.disks, farm.Disk{
			Name: name, Place: contract.Place{Worker: "rack1", Disk: name}, Mounted: true, Seen: f.now,
			Identities: 1, Units: 4, Capacity: 8 * f.unitBytes(),
		})
	}
	return f
}

func TestDisks_UnavailableOneIsAProblem(t *testing.T) {
	require.Empty(t, placedView(onDisks()).problems)
	for detail, change := range map[string]func(*farm.Disk){
		"rack1:b (it hangs)":  func(d *farm.Disk) { d.Status.Error = "it hangs" },
		"has not reported it": func(d *farm.Disk) { d.Seen = d.Seen.Add(-30 * time.Second) },
		"no disk is mounted":  func(d *farm.Disk) { d.Mounted = false },
	} {
		t.Run(detail, func(t *testing.T) {
			f := onDisks()
			change(&f.disks[1])
			found := placedView(f).problems
			require.Len(t, found, 1)
			require.Equal(t, "DiskUnavailable", found[0].Name)
			require.Contains(t, found[0].Detail, detail)
			require.NotContains(t, found[0].Detail, "rack1:a")
		})
	}
	f := onDisks()
	f.disks[1].Seen, f.steps[1].Connected = time.Time{}, true
	require.Empty(t, placedView(f).problems, "its identity has moved to a post-service")
}

func TestDisks_ShowTheirLastRead(t *testing.T) {
	f := onDisks()
	require.Nil(t, placedView(f).work.Disks[0].LastRead)
	f.disks[0].Status.LastRead = uint64(f.now.Unix() - 60)
	f.disks[1].Status.LastRead = math.MaxUint64
	disks := placedView(f).work.Disks
	require.Equal(t, f.now.Unix()-60, disks[0].LastRead.Seconds)
	require.Equal(t, f.now.Unix(), disks[1].LastRead.Seconds, "no read lies in the future")
}

func TestDisks_ListTheirIdentities(t *testing.T) {
	v := placedView(onDisks())
	for placement, count := range map[string]int{"rack1": 2, "b": 1, "rack1:b": 1, "rack2:b": 0} {
		found, err := v.Matching(&pb.ListIdentitiesRequest{Placement: placement})
		require.NoError(t, err)
		require.Len(t, found, count, placement)
	}
}

func TestDisks_DataWithoutFreeSpaceIsAProblemBeforeItsTurn(t *testing.T) {
	f := onDisks()
	add := func(disk string) *activation.Task {
		id := wire.NodeID{byte(len(f.steps))}
		f.addKey(id)
		f.steps = append(f.steps, activation.IdentityStep{Node: id, Step: activation.StepInit})
		f.tasks = append(f.tasks, activation.Task{
			ID: int64(id[0]), Kind: contract.PostInit, State: contract.TaskStateWaiting, Node: id, Units: 4, Disk: disk,
			Created: f.now.Add(-time.Hour),
		})
		return &f.tasks[len(f.tasks)-1]
	}
	first := add("a")
	first.State, first.Heartbeat, first.Done = contract.TaskStateRunning, &f.now, 5
	add("b") // it waits for its turn on the same worker
	add("")
	add("")
	v := placedView(f)
	require.Empty(t, v.problems)
	require.Equal(t, f.labels(16)-5, v.Work(0).LabelsToInitialize)
	add("")
	v = placedView(f)
	require.Len(t, v.problems, 1)
	require.Equal(t, "NoSpaceForData", v.problems[0].Name)
	require.Equal(t, f.labels(16)-5, v.Work(0).LabelsToInitialize, "GPU workers would wait in vain")

	f.details = append(f.details, activation.LocalDetails{
		Node: f.steps[len(f.steps)-1].Node, Options: contract.IdentityOptions{Placement: "rakc1"},
	})
	require.Contains(t, placedView(f).problems[0].Detail, `placement "rakc1" matches no`)
	f.tasks[len(f.tasks)-1].IsRecovery = true
	require.Contains(t, placedView(f).problems[0].Detail, "has free space for")
}

func TestDisks_ARunningInitializationKeepsGPUWorkers(t *testing.T) {
	f := onDisks()
	f.tasks = []activation.Task{{
		Kind: contract.PostInit, State: contract.TaskStateRunning, Heartbeat: &f.now, Node: f.steps[0].Node, Units: 4,
		Disk: "a", Done: f.labels(4),
	}}
	require.EqualValues(t, 1, placedView(f).Work(0).LabelsToInitialize, "it searches for its VRF nonce")
}
