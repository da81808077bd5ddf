package outlook

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/schedule"
)

// capacity returns how many identities of 1 TiB fit on each disk, if it has free space for 17.
func (f *farm) capacity(option string) []int {
	added := Identity{Units: 16, State: schedule.State{Option: option}}
	return f.Capacity(f.disks, added, slices.Repeat([]int{17}, len(f.disks)))
}

func TestCapacity_IsTheMostThatTheForecastAllows(t *testing.T) {
	fitting := make(map[uint32]int)
	for _, cores := range []uint32{4, 32} {
		with := func(identities int) *farm {
			f := newFarm(288, identities, 0)
			f.rehearse(func(c *contract.ProofCost) { c.Cores = cores })
			return f
		}
		fitting[cores] = 1 + with(1).capacity("")[0]
		require.Positive(t, with(fitting[cores]).gaps(-week)[0].Margin)
		require.Negative(t, with(fitting[cores] + 1).gaps(-week)[0].Margin)
		require.Zero(t, slices.Max(with(fitting[cores]).capacity("")))
	}
	require.Less(t, fitting[4], fitting[32])
}

func TestCapacity_UsesAllSchedulesWithAuto(t *testing.T) {
	f := newFarm(288, 8, 0)
	began := time.Now()
	require.Equal(t, 8, f.capacity(schedule.Auto)[0])
	t.Log("for one server:", time.Since(began))
}

func TestCapacity_OfADiskDoesNotDependOnASlowNeighbour(t *testing.T) {
	f := newFarm(288, 4, 0)
	f.disks[0].Costs[0].ReadRate /= 10
	f.disks[1].Device, f.disks[2].Device = "sda", "sda"
	require.Equal(t, []int{0, 0, 0, 4}, f.capacity("")[:4])
}
