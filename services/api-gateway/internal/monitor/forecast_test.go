package monitor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// fullDisk returns a hard disk with 16 identities of 1 TiB on the default schedule, at a time from the start of its
// gap. They have open proofs from then on, which have not begun.
func fullDisk(at time.Duration) *farmRows {
	f := twoPhases("")
	f.now, f.steps, f.details, f.tasks = mainnet.RoundEnds(30).Add(at), nil, nil, nil
	f.schedules.All[0].PoETs = []string{"https://default.example"}
	f.disks[0].Place = contract.Place{Worker: "rack1", Disk: "a"}
	f.measured = map[string]farm.Measured{"disk": {
		At: f.now, Costs: []contract.ProofCost{{ReadRate: 2e8, HashRate: 500, ScanRate: 4e9, Cores: 4}},
	}}
	for i := range byte(16) {
		id, step := wire.NodeID{i}, activation.StepWaitPoet
		if at >= 0 {
			step, f.tasks = activation.StepProve, append(f.tasks, activation.Task{
				ID: int64(i) + 1, Kind: contract.PostProve, State: contract.TaskStateRunning, Node: id, Disk: "disk",
				Created: f.now, Heartbeat: &f.now, Deadline: new(mainnet.PublishEnds(30)),
			})
		}
		f.addKey(id)
		f.steps = append(f.steps, activation.IdentityStep{
			Node: id, Step: step, Publish: 30, Units: 16,
		})
		f.details = append(f.details, activation.LocalDetails{Node: id, Disk: "disk"})
		f.scheduled[id] = activation.IdentitySchedule{Pending: 30, State: schedule.State{Last: schedule.Challenge{
			Publish: 30, Schedule: schedule.Default, PhaseShift: f.network.Poet.PhaseShift,
			CycleGap: f.network.Poet.CycleGap,
		}}}
	}
	return f
}

// found returns the problem with a cause; nil if the inventory does not have it.
func (v *FarmView) found(cause *problems.Problem) *triage.Problem {
	for i := range v.problems {
		if v.problems[i].Problem == cause {
			return &v.problems[i]
		}
	}
	return nil
}

func TestForecast_WarnsDaysAheadUntilItsAdviceIsFollowed(t *testing.T) {
	f := fullDisk(-13 * 24 * time.Hour)
	v := newFarmView(f)
	require.Len(t, v.problems, 1)
	p, gap := v.found(problems.DiskTooSlow), v.work.Disks[0].Gaps[0]
	require.Regexp(t, `^rack1:a is \d+\.\d h short for its 16 proofs in the gap of schedule default`, p.Detail)
	require.Equal(t, "Move 8 identities of the disk to schedule late.", p.Remedy)
	require.Equal(t, p.Remedy, gap.Advice)
	require.WithinDuration(t, mainnet.RoundStart(31), gap.Gap.Closes.AsTime(), 0)
	require.Negative(t, gap.Margin.AsDuration())
	require.InEpsilon(t, 16*(1<<40)*0.8*365/14, v.work.Disks[0].BytesReadPerYear, 0.05)

	for i := range byte(8) {
		st := f.scheduled[wire.NodeID{i}]
		st.Option = "late"
		f.scheduled[wire.NodeID{i}] = st
	}
	v = newFarmView(f)
	require.Empty(t, v.problems, "their pending proofs have time until the later registration")
	require.Len(t, v.work.Disks[0].Gaps, 2)
}

func TestForecast_IsCriticalFromTheStartOfTheGap(t *testing.T) {
	v := newFarmView(fullDisk(0))
	require.Len(t, v.problems, 1)
	require.Contains(t, v.found(problems.ProofsLate).Remedy, "schedule late")
	require.EqualValues(t, 7, v.work.Late)
	require.Equal(t, v.work.Late, v.work.Disks[0].Gaps[0].Late)

	f := fullDisk(13 * time.Hour)
	f.measured = nil // as for post-services
	v = newFarmView(f)
	require.NotNil(t, v.found(problems.ProofsLate), "the end of the epoch is too late")
	require.EqualValues(t, 16, v.work.Late)
}

func TestForecast_BlamesNoDiskForALatePoET(t *testing.T) {
	f := fullDisk(-time.Hour)
	f.now, f.steps = f.now.Add(13*time.Hour), f.steps[:1]
	require.Nil(t, newFarmView(f).found(problems.DiskTooSlow))
}
