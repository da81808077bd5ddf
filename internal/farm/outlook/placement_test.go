package outlook

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/network"
)

// countInTime adds identities of 1 TiB to the disks of one server in turn, until the next one would be late.
func countInTime(disks int, cores uint32) (count int) {
	params := network.Mainnet()
	node := &Node{Network: &params, Schedules: schedule.Only(&params)}
	placement := node.NewPlacement(func(worker string) (all []Disk) {
		rehearsal := contract.ProofCost{ReadRate: 2e8, HashRate: 500, ScanRate: 4e9, Cores: cores}
		for i := range disks {
			all = append(all, Disk{Name: fmt.Sprint(i), Worker: worker, Costs: []contract.ProofCost{rehearsal}})
		}
		return all
	})
	for ; count < 1000; count++ {
		next := Addition{Worker: "rack", Disk: fmt.Sprint(count % disks), Units: 16}
		if placement.IsLate(next) {
			break
		}
		placement.Add(next)
	}
	return count
}

func TestPlacement_IsLimitedByTheDiskAndByTheCores(t *testing.T) {
	require.Equal(t, 9, countInTime(1, 32), "it reads 7.9 TiB in a gap, and a proof needs 80% of its data")
	require.GreaterOrEqual(t, countInTime(12, 32), 12*8)
	require.Less(t, countInTime(12, 1), 12*4)
}
