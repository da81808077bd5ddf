package monitor

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
)

// withFoundCopy returns a farm whose first identity also has a copy in the recycle bin of the second disk.
func withFoundCopy() *farmRows {
	f := withData()
	found := f.copyOn(1)
	found.ID, found.Dir, found.Adopted = 7, "/nas/#recycle/data", false
	f.disks[1].Status.Path = "/nas"
	f.datasets[0].Copies[0].Used, f.datasets[0].Copies[0].Adopted = true, false
	f.datasets[0].Copies = append(f.datasets[0].Copies, found)
	return f
}

func TestPlanDrain_NamesTheCopyThatItPassesOver(t *testing.T) {
	f := withFoundCopy()
	moves, err := newFarmView(f).PlanDrain([]*farm.Disk{&f.disks[0]}, contract.DrainRequest{},
		f.moveInput(f.datasets[:1]))
	require.NoError(t, err)
	require.Empty(t, moves.Arrived)
	require.Len(t, moves.PassedOver, 1)
	require.Regexp(t, "/nas/#recycle/data is not used.*rename it to /nas/09", moves.PassedOver[0])
}

func TestPlans_NameTheCopyThatTheyRelyOn(t *testing.T) {
	f := withFoundCopy()
	unused := []*farm.Disk{&f.disks[1]}
	found, _ := newFarmView(f).PlanPrune(f.datasets[:1], UnusedCopiesOn(unused))
	require.Len(t, found, 1)
	require.Regexp(t, "uses its copy in .*/data, which the node did not write", found[0].Text)

	moves, err := newFarmView(f).PlanDrain(unused, contract.DrainRequest{}, f.moveInput(f.datasets[:1]))
	require.NoError(t, err)
	require.True(t, moves.NeedsConfirmation())
	require.Regexp(t, "will stay on .*/data, which the node did not write", moves.Adopted[0])
}
