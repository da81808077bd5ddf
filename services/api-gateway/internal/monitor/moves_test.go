package monitor

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// populate puts identities of 1 TiB on a disk, and returns their datasets.
func (r *farmRows) populate(disk, identities int) (added []farm.Dataset) {
	const units = 16
	for range identities {
		id := wire.NodeID{1, byte(len(r.steps)), byte(len(r.steps) >> 8)}
		c := r.copyOn(disk)
		c.Units = units
		c.Bytes = units * r.unitBytes()
		c.Extent = c.Bytes
		r.addKey(id)
		r.disks[disk].Units += units
		r.steps = append(r.steps, activation.IdentityStep{Node: id, Step: activation.StepWaitWindow, Units: units})
		r.details = append(r.details, activation.LocalDetails{Node: id, Disk: c.Disk})
		added = append(added, farm.Dataset{
			Node: id, Choice: farm.Choice{Labels: c.Labels, Finished: true},
			Copies: []farm.Copy{c}, ATXUnits: units, HasWorked: true,
		})
	}
	return added
}

func TestMoves_AvoidLateProofsOrAsk(t *testing.T) {
	f := emptyDisks(3, 1, 20e12)
	leaving := f.populate(0, 4)
	f.populate(2, 4)
	f.measured["rack1:d0"].Costs[0].ReadRate = 5e7
	v := newFarmView(f)

	anywhere, err := v.PlanDrain(v.DisksOf("rack0"), contract.DrainRequest{}, f.moveInput(leaving))
	require.NoError(t, err)
	require.EqualValues(t, 4, anywhere.Copied)
	require.False(t, anywhere.NeedsConfirmation(), "the emptier disk is slow, and gets only what it can prove")

	named, _ := v.PlanMove(f.moveInput(leaving), &contract.MoveRequest{Destination: "rack1"})
	require.EqualValues(t, 4, named.Copied)
	require.True(t, named.NeedsConfirmation())
	require.Contains(t, strings.Join(named.Effects(), " "), "proofs would be late with this data on rack1:d0,")
}

func TestCapacity_OffersASystemDiskOnlyByItsName(t *testing.T) {
	f := emptyDisks(1, 2, 20e12)
	f.disks[0].Status.System = true
	for placement, expected := range map[string]string{"": "rack0:d1", "rack0": "rack0:d1", "rack0:d0": "rack0:d0"} {
		capacity, err := newFarmView(f).Capacity(&pb.GetCapacityRequest{Units: 16, Placement: placement})
		require.NoError(t, err)
		require.Equal(t, []string{expected}, capacity.Next)
	}
	f.disks[1].Capacity = 0
	f.tasks = []activation.Task{{ID: 1, Kind: contract.PostInit, State: contract.TaskStateWaiting, Units: 16}}
	why, _ := placedView(f).whyUnschedulable(&f.tasks[0])
	require.Contains(t, why, "the system disk rack0:d0")
}

// One of 100 servers is drained, in a farm of 2,000 disks and 10,000 identities.
func BenchmarkPlanDrain(b *testing.B) {
	const disksOfServer = 20
	for name, rate := range map[string]uint64{"in time": 2e8, "all late": 1e8} {
		f := emptyDisks(100, disksOfServer, 20e12)
		var leaving []farm.Dataset
		for i := range f.disks {
			f.measured[f.disks[i].Name].Costs[0].ReadRate = rate
			datasets := f.populate(i, 5)
			if i < disksOfServer {
				leaving = append(leaving, datasets...)
			}
		}
		v := newFarmView(f)
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				_, err := v.PlanDrain(v.DisksOf("rack0"), contract.DrainRequest{}, f.moveInput(leaving))
				require.NoError(b, err)
			}
		})
	}
}
