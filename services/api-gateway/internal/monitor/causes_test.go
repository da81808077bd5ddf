package monitor

import (
	"io"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/errclass"
)

func databaseDown(f *mainnetFarm) { f.health.databaseErr = io.EOF }

func natsDown(f *mainnetFarm) { f.health.busErr = io.EOF }

func consensusDown(f *mainnetFarm) { f.health.signs.Consensus = new(midRound.Add(-time.Hour)) }

func isolated(f *mainnetFarm) { f.health.peers.Peers = 0 }

func firstWorkerLost(f *mainnetFarm) {
	f.workers[0].Seen = midRound.Add(-time.Hour)
	f.workers[0].Place = f.disks[0].Place.Worker
	f.disks[0].Seen = f.workers[0].Seen
}

var stepFails = stuckIn(activation.StepProve, 30, "it failed")

// lasting lets some faults begin now, and returns the status after they have lasted for a quarter of an hour.
func (s *story) lasting(faults ...func(*mainnetFarm)) string {
	s.after(time.Second, faults...)
	return s.after(15*time.Minute, faults...)
}

func TestPairs_OfOtherObjectsAreBothAtTheTopInAnyOrder(t *testing.T) {
	for _, pair := range []struct {
		faults []func(*mainnetFarm)
		top    []string
	}{
		{[]func(*mainnetFarm){databaseDown, lacksData(0)}, []string{"DatabaseDown", "PostDataUnavailable"}},
		{[]func(*mainnetFarm){databaseDown, firstDiskFails}, []string{"DatabaseDown", "DiskUnavailable"}},
		{[]func(*mainnetFarm){natsDown, lacksData(0)}, []string{"NATSDown", "PostDataUnavailable"}},
		{[]func(*mainnetFarm){consensusDown, firstWorkerLost}, []string{"ServiceDown", "WorkerLost"}},
		{[]func(*mainnetFarm){firstWorkerLost, lacksData(0)}, []string{"WorkerLost", "PostDataUnavailable"}},
		{[]func(*mainnetFarm){isolated, firstDiskFails}, []string{"NodeIsolated", "DiskUnavailable"}},
	} {
		for _, first := range [][]func(*mainnetFarm){pair.faults[:1], pair.faults[1:], pair.faults} {
			s := newStory()
			s.lasting(first...)
			shown := s.lasting(pair.faults...)
			require.ElementsMatch(t, pair.top, namesOf(s.status.Problems), shown)
		}
	}
}

func TestPairs_FullSystemDiskExplainsNoLostWorker(t *testing.T) {
	s := newStory()
	s.reported = []contract.ProblemFinding{{Problem: "DiskFull"}}
	s.lasting(firstWorkerLost)
	require.Equal(t, []string{"DiskFull", "WorkerLost"}, namesOf(s.status.Problems))
}

func TestPairs_OrderOfOnsetsPlaysNoPart(t *testing.T) {
	both := []func(*mainnetFarm){stepFails, databaseDown}
	for _, first := range both {
		s := newStory()
		s.lasting(first)
		require.Equal(t, "DatabaseDown(StepFailing)", s.lasting(both...))
		require.Equal(t, "| StepFailing", s.after(time.Second, stepFails))
		require.Equal(t, "StepFailing", s.after(time.Minute, stepFails), "the other repair does not hide it")
	}
}

func TestPairs_OnlyWorkOfTheLayersExplainsThem(t *testing.T) {
	for operation, expected := range map[string]string{
		"state: leading": "WorkFailing(LayersBehind)", "activation: packing ATXs": "LayersBehind WorkFailing",
	} {
		s := newStory()
		s.reported = []contract.ProblemFinding{{Problem: "WorkFailing", Subject: operation}}
		require.Equal(t, expected, s.lasting(noBlocks))
	}
}

func TestPairs_FailedDisksHaveTheirOwnAdvice(t *testing.T) {
	s := newStory()
	s.lasting(func(f *mainnetFarm) {
		f.disks[0].Status.Error, f.disks[0].Status.ErrorClass = "input/output error", string(errclass.IO)
		f.disks[1].Status.Error, f.disks[1].Status.ErrorClass = "no disk is mounted", string(errclass.NotMounted)
	})
	require.Equal(t, []string{"DiskUnavailable", "DiskUnavailable"}, namesOf(s.status.Problems))
	require.Equal(t, errclass.IO.Advice(), s.status.Problems[0].Resolution)
	require.Equal(t, errclass.NotMounted.Advice(), s.status.Problems[1].Resolution)
	require.NotEqual(t, s.alerts[0].Key, s.alerts[len(s.status.Problems[0].Consequences)+1].Key)
}

func TestPairs_WorkerWithoutDisksExplainsNothing(t *testing.T) {
	s := newStory()
	s.reported = []contract.ProblemFinding{{Problem: "StateReverted"}}
	shown := s.lasting(noBlocks, func(f *mainnetFarm) {
		f.standalone = true
		f.workers = append(f.workers, activation.Worker{Place: "empty", Seen: midRound.Add(-time.Hour)})
	})
	require.ElementsMatch(t, []string{"WorkerLost", "LayersBehind", "StateReverted"}, namesOf(s.status.Problems), shown)
}

func TestPairs_StoppedSmeshingExplainsOnlyWhatItHasCost(t *testing.T) {
	for cause, expected := range map[activation.Cause][]string{
		activation.NodeDown: {"SmeshingStopped", "LayersBehind"}, activation.Stopped: {"SmeshingStopped"},
	} {
		s := newStory()
		shown := s.lasting(noBlocks, func(f *mainnetFarm) {
			f.standalone, f.health.settings.Smeshing = true, false
			f.earnings.income.total = []*pb.Income{
				{Epoch: uint32(f.earnings.epoch), Losses: []*pb.LostIncome{{Cause: string(cause)}}},
			}
		})
		require.ElementsMatch(t, expected, namesOf(s.status.Problems), shown)
	}
}

func TestClockJump_IsNamedInPlaceOfItsConsequences(t *testing.T) {
	s := newStory()
	s.pending = []contract.ProblemFinding{{Problem: "ClockJumped", Subject: "The clock jumped"}}
	require.Equal(t, "| ClockJumped", s.after(0))
	s.reported = []contract.ProblemFinding{{Problem: "Overloaded"}, {Problem: "StateReverted"}}
	require.Equal(t, "| ClockJumped(Overloaded StateReverted)", s.after(time.Minute))
}

func TestEmptyLayers_HaveOneCount(t *testing.T) {
	s := newStory()
	s.reported = []contract.ProblemFinding{{Problem: "ConsensusFailing", Subject: "Hare failed in 18 layers"}}
	require.Equal(t, "ConsensusFailing", s.lasting(func(f *mainnetFarm) { f.health.tip.emptyLayers = 2 }))
	require.Empty(t, s.status.Problems[0].Detail)
}

func TestAbsentWorker_IsCriticalOnlyOnceAProofIsDue(t *testing.T) {
	for _, wasStopped := range []bool{true, false} {
		isAway := firstWorkerLost
		if wasStopped {
			isAway = firstWorkerStopped
		}
		s := newStory()
		s.lasting(isAway)
		shown := slices.Concat(s.status.Problems, s.status.Notices)
		require.Regexp(t, `^WorkerLost\(DiskUnavailable[^)]*\)$`, outline(shown))
		require.False(t, shown[0].Critical)
		require.Equal(t, wasStopped, len(s.status.Problems) == 0, "a crash is a warning")
		require.Equal(t, !wasStopped, s.alerts[0].Due)
		require.Equal(t, len(s.status.Problems), exported(s.Monitor), "no critical consequence is exported")

		s.now = gapOpens.Add(-rebootTime)
		s.after(time.Second, isAway)
		require.Equal(t, "WorkerLost", s.status.Problems[0].Alert)
		require.True(t, s.status.Problems[0].Critical)
		require.True(t, s.alerts[0].Due)
	}
}

func TestEndedCause_ExcusesNothingAfterTheClockIsSetBack(t *testing.T) {
	s := newStory()
	s.lasting(databaseDown)
	s.after(-time.Hour, stepFails)
	require.Equal(t, "StepFailing", s.after(2*time.Minute, stepFails))
}

func TestEndedCause_ExcusesAFailureUntilItRecurs(t *testing.T) {
	for _, name := range []string{"Overloaded", "WorkFailing"} {
		s := newStory()
		s.lasting(databaseDown)
		s.reported = []contract.ProblemFinding{{Problem: name, AgeSeconds: 12 * 60}}
		require.Equal(t, "| "+name, s.after(12*time.Minute))
		s.reported[0].AgeSeconds = 0
		require.Equal(t, name, s.after(time.Second))
	}
}
