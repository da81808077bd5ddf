package monitor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/post/enrollment"
)

// withoutFirstServer returns a farm whose server rack0 has not reported for an hour.
func withoutFirstServer() *mainnetFarm {
	f := farmAt(midRound)
	for i := range f.workers {
		f.workers[i].Place = f.disks[i].Place.Worker
	}
	f.workers[0].Seen = f.now.Add(-time.Hour)
	f.disks[0].Seen = f.workers[0].Seen
	return f
}

func TestIdentity_HasNoUsableDataWhileItsServerIsAway(t *testing.T) {
	f := withoutFirstServer()
	f.steps[1].Connected = true
	v := placedView(f.farmRows)
	require.Contains(t, v.identities[0].Storage.Error, "its disk rack0:a is unavailable: its storage worker has not")
	require.Empty(t, v.identities[1].Storage.Error, "a post-service proves for it")
	for _, identity := range v.Machines()[1].Disks[0].Residents {
		require.Empty(t, identity.Storage.Error)
	}
}

func TestMachine_HasTheStateOfItsAccess(t *testing.T) {
	for access, expected := range map[enrollment.Access]struct {
		state string
		class errclass.Class
	}{
		enrollment.Joined:          {pb.WorkerSilent, errclass.Silent},
		enrollment.Revoked:         {pb.WorkerRevoked, errclass.WorkerRevoked},
		enrollment.NeedsInvitation: {pb.WorkerNeedsInvitation, errclass.WorkerNotInvited},
		enrollment.Invited:         {pb.WorkerInvited, errclass.WorkerNotJoined},
	} {
		f := withoutFirstServer()
		f.servers = map[string]enrollment.Server{
			"rack0": {Access: access}, "spare": {Access: access, IsExpected: true}, "gone": {Access: access},
		}
		v := placedView(f.farmRows)
		require.Equal(t, expected.state, v.MachineState("rack0"))
		require.Equal(t, expected.state, v.work.StorageWorkers[0].State)
		require.Equal(t, expected.class, f.errorClassOf(&f.disks[0]))
		require.Equal(t, pb.WorkerRunning, v.MachineState("rack1"))
		require.Len(t, v.Machines(), farmDisks+1)
		require.Equal(t, expected.state, v.Machines()[farmDisks].State, "a machine without disks")
		mayReturnAtOnce := access == enrollment.Joined
		require.Equal(t, mayReturnAtOnce, v.work.StorageWorkers[0].BusyFrom != nil, "proofs that a reboot would risk")
	}
}

func TestDisk_ReplacedOneHasItsOwnName(t *testing.T) {
	f := farmAt(midRound)
	successor := f.disks[0]
	successor.Name, successor.Draining = "successor", true
	f.disks[0].Mounted, f.disks[0].Draining = false, true
	f.disks = append(f.disks, successor)
	v := placedView(f.farmRows)
	require.Equal(t, "rack0:a@disk0", v.work.Disks[0].Place)
	require.Equal(t, "rack0:a", v.work.Disks[farmDisks].Place)

	for text, expected := range map[string]string{"rack0:a": "successor", "rack0:a@disk0": "disk0"} {
		disk, err := v.FindDisk(text, IsDraining)
		require.NoError(t, err)
		require.Equal(t, expected, disk.Name)
		require.Equal(t, text, v.NameOf(disk))
	}
	found, err := v.FindDisks("rack0:a@disk0")
	require.NoError(t, err)
	require.Len(t, found, 1)
	_, err = v.FindDisk("rack0:a@other")
	require.ErrorContains(t, err, "unknown disk")
}

func TestTask_OfAMoveIsACopy(t *testing.T) {
	f := farmAt(midRound)
	task := f.addTask(contract.PostInit, f.steps[0].Node, f.now, true)
	task.MoveTo, task.MovingTo, task.HasSource = "rack1", "disk1", true
	described := func(row *activation.Task) (string, string) {
		task := placedView(f.farmRows).describeTask(row)
		return task.Title, task.Disk
	}
	title, disk := described(task)
	require.Equal(t, []string{"Copying", "rack1:a"}, []string{title, disk})
	task.HasSource = false
	title, _ = described(task)
	require.Equal(t, contract.PostInit.Traits().Title, title)
}

func TestTask_NamesAPlacementWithoutUsableDisks(t *testing.T) {
	for name, fault := range map[string]func(*mainnetFarm){
		"drained": func(f *mainnetFarm) { f.disks[0].Draining = true },
		"silent":  func(f *mainnetFarm) { f.disks[0].Seen = f.now.Add(-time.Hour) },
	} {
		f := farmAt(midRound)
		fault(f)
		id := f.add("", activation.StepInit).Node
		f.details[len(f.details)-1].Options.Placement = "rack0"
		task := f.addTask(contract.PostInit, id, f.now, false)
		note, _ := newFarmView(f.farmRows).whyUnschedulable(task)
		require.Equal(t, `placement "rack0" matches only disks that are drained or unavailable`, note, name)
	}
}
