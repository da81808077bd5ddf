package monitor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestReboot_WaitsOnlyForProofsThatCanBeInTime(t *testing.T) {
	inStep := func(step activation.Step, publish wire.EpochID, identities int) func(*farmRows) {
		return func(f *farmRows) {
			for i := range identities {
				f.steps[i].Step, f.steps[i].Publish = step, publish
			}
		}
	}
	unchanged := func(*farmRows) {}
	for name, c := range map[string]struct {
		at     time.Duration
		change func(*farmRows)
		due    uint32
		gap    wire.EpochID
	}{
		"long before the gap":    {-61 * time.Minute, unchanged, 0, 30},
		"shortly before the gap": {-59 * time.Minute, unchanged, 16, 30},
		"one proof is left":      {time.Hour, inStep(activation.StepPublished, 30, 15), 1, 30},
		"all proofs are made":    {time.Hour, inStep(activation.StepWaitWindow, 31, 16), 0, 31},
		"the gap has closed":     {12 * time.Hour, unchanged, 0, 31},
		"the node has restarted": {time.Hour, inStep(activation.StepWaitSync, 0, 16), 16, 30},
		"the worker restarts":    {time.Hour, func(f *farmRows) { f.disks[0].Seen = time.Time{} }, 16, 30},
	} {
		t.Run(name, func(t *testing.T) {
			f := fullDisk(c.at)
			c.change(f)
			machine := newFarmView(f).work.StorageWorkers[0]
			require.Equal(t, c.due, machine.ProofsDue)
			require.Equal(t, c.at >= 12*time.Hour, machine.ProofsOverdue > 0)
			require.WithinDuration(t, mainnet.RoundEnds(c.gap).Add(-time.Hour), machine.BusyFrom.AsTime(), 0)
			require.WithinDuration(t, mainnet.RoundStart(c.gap+1), machine.BusyUntil.AsTime(), 0)
		})
	}
	f := fullDisk(time.Hour)
	f.disks[0].Status.Error = "it hangs"
	require.Nil(t, newFarmView(f).work.StorageWorkers[0].BusyFrom)
}
