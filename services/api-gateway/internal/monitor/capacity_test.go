package monitor

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// emptyDisks returns a farm without identities, in which each disk has some bytes free.
func emptyDisks(workers, disks int, bytes uint64) *farmRows {
	f := fullDisk(-7 * 24 * time.Hour)
	f.steps, f.details, f.disks = nil, nil, nil
	clear(f.scheduled)
	for i := range workers * disks {
		place := contract.Place{Worker: fmt.Sprint("rack", i/disks), Disk: fmt.Sprint("d", i%disks)}
		f.disks = append(f.disks, farm.Disk{
			Name: place.String(), Place: place, Worker: place.Worker, Mounted: true, Seen: f.now, Capacity: bytes,
			Listed: true,
		})
		f.measured[place.String()] = farm.Measured{
			Costs: []contract.ProofCost{{ReadRate: 2e8, HashRate: 500, ScanRate: 4e9, Cores: 32}},
		}
	}
	return f
}

// followOffer creates the identities of 1 TiB that the node offers, and returns that offer.
func followOffer(t *testing.T, f *farmRows) *pb.Capacity {
	capacity, err := newFarmView(f).Capacity(&pb.GetCapacityRequest{Units: 16})
	require.NoError(t, err)
	for _, place := range capacity.Next {
		id := wire.NodeID{byte(len(f.steps)), byte(len(f.steps) >> 8)}
		f.addKey(id)
		f.steps = append(f.steps, activation.IdentityStep{Node: id, Step: activation.StepPending})
		f.details = append(f.details, activation.LocalDetails{
			Node: id, Options: contract.IdentityOptions{Units: 16, Placement: place},
		})
	}
	return capacity
}

func makeFirstProofs(f *farmRows) {
	for i := range f.steps {
		if details := &f.details[i]; details.Disk == "" {
			details.Disk = details.Options.Placement
			farm.DiskAt(f.disks, farm.Location{Disk: details.Disk}).Units += 16
			f.steps[i].Step, f.steps[i].Publish, f.steps[i].Units = activation.StepWaitWindow, 31, 16
		}
	}
}

func TestCapacity_FillsWithinFreeSpaceAndForecast(t *testing.T) {
	f := emptyDisks(1, 3, 20e12)
	f.disks[1].Capacity = 3e12
	f.disks[2].Draining = true
	require.EqualValues(t, 8+2, followOffer(t, f).Identities, "with the assumed number of nonces")
	const inTime = 9 // with the nonces that 32 cores allow for two disks
	waiting := followOffer(t, f)
	require.EqualValues(t, inTime-1+1, waiting.Identities, "identities without a task count")
	require.Empty(t, waiting.Next)
	for makeFirstProofs(f); followOffer(t, f).Identities > 0; {
		makeFirstProofs(f)
	}
	require.Len(t, f.steps, inTime+2)
	require.Positive(t, newFarmView(f).work.Disks[0].Gaps[0].Margin.AsDuration())
}

func TestCapacity_WorkerThatNeverProvesGetsFewIdentities(t *testing.T) {
	f := emptyDisks(1, 12, 1e18)
	require.Len(t, followOffer(t, f).Next, maxUnproven)
	for i := range f.disks {
		f.disks[i].Place.Disk += "-renamed"
	}
	require.Empty(t, followOffer(t, f).Next)
}

func TestCapacity_LeavesDisksToKeysThatMayComeBack(t *testing.T) {
	f := emptyDisks(1, 3, 20e12)
	clear(f.keys) // as before a restore
	f.datasets = []farm.Dataset{{Node: wire.NodeID{9}, Copies: []farm.Copy{f.copyOn(0)}}}
	f.disks[1].Listed = false
	require.Equal(t, []string{"rack0:d2"}, followOffer(t, f).Next)
}

func BenchmarkCapacity(b *testing.B) {
	for name, c := range map[string]struct {
		farm       *farmRows
		identities int
		units      uint32
	}{
		// The cores of a worker count only when it has identities.
		"new":   {emptyDisks(10, 12, 20e12), 120, 16},
		"10000": {emptyDisks(10, 12, 30e12), 10_000, 4},
		"liar":  {emptyDisks(1, 512, 1e18), 512, 16},
	} {
		f := c.farm
		for i := range c.identities {
			id := wire.NodeID{byte(i), byte(i >> 8)}
			disk := &f.disks[i%len(f.disks)]
			disk.Units += uint64(c.units)
			f.steps = append(f.steps, activation.IdentityStep{Node: id, Units: c.units})
			f.details = append(f.details, activation.LocalDetails{Node: id, Disk: disk.Name})
		}
		v := newFarmView(f)
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				_, err := v.Capacity(&pb.GetCapacityRequest{Units: c.units})
				require.NoError(b, err)
			}
		})
	}
}
