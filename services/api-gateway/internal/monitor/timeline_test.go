package monitor

import (
	"io"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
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

func TestPairs_OlderProblemStaysAtTheTop(t *testing.T) {
	s := newStory()
	s.lasting(stepFails)
	require.Equal(t, "DatabaseDown StepFailing", s.lasting(stepFails, databaseDown))
	require.Equal(t, "StepFailing", s.after(time.Second, stepFails), "the repair of the other fault does not hide it")
}

func TestPairs_OnsetCountsForEachIdentity(t *testing.T) {
	s := newStory()
	older := []func(*mainnetFarm){lacksData(1), missedATX(0, 31)}
	s.lasting(older...)
	all := slices.Concat(older, []func(*mainnetFarm){lacksData(0), missedATX(1, 31)})
	require.Equal(t, "PostDataUnavailable(ATXMissed) ATXMissed", s.lasting(all...))
}

func TestOnset_CauseMayBeObservedALittleLater(t *testing.T) {
	s := newStory()
	s.after(0, stepFails)
	s.after(simultaneous, stepFails)
	require.Equal(t, "DatabaseDown(StepFailing)", s.lasting(stepFails, databaseDown))
}

func TestOnset_OfFailingWorkIsBeforeItsFifthAttempt(t *testing.T) {
	s := newStory()
	s.reported = []contract.ProblemFinding{{Problem: "DutyFailed"}}
	s.lasting()
	s.reported = append(s.reported, contract.ProblemFinding{Problem: "LayerWorkFailing"})
	require.Equal(t, "LayerWorkFailing(DutyFailed)", s.lasting())
}

func TestOnset_IsNotTheEndOfTheDelay(t *testing.T) {
	s := newStory()
	s.pending = []contract.ProblemFinding{{Problem: "RequestsFailing"}}
	s.lasting()
	s.reported, s.pending = s.pending, nil
	require.Equal(t, "DatabaseDown RequestsFailing", s.lasting(databaseDown))
}

func TestOnset_SurvivesAClockThatIsSetBack(t *testing.T) {
	s := newStory()
	s.lasting(databaseDown)
	require.Equal(t, "DatabaseDown(StepFailing)", s.after(-time.Hour, databaseDown, stepFails))
}

func TestOnset_AnotherCauseTakesOver(t *testing.T) {
	s := newStory()
	require.Equal(t, "NodeIsolated(StepFailing)", s.lasting(isolated, stepFails))
	behind := func(f *mainnetFarm) { f.health.peers.Synced = false }
	for range 20 {
		s.after(10*time.Second, behind, stepFails)
		require.NotContains(t, namesOf(s.status.Problems), "StepFailing")
	}
	require.Equal(t, "NotSynced(StepFailing)", outline(s.status.Problems))
}

func TestEndedCause_ExplainsAProblemThatBecomesDueLater(t *testing.T) {
	s := newStory()
	s.lasting(databaseDown)
	s.pending = []contract.ProblemFinding{{Problem: "Overloaded", Value: 1}}
	require.Empty(t, s.after(time.Second))
	s.reported, s.pending = s.pending, nil
	require.Equal(t, "| Overloaded", s.after(12*time.Minute))
	s.reported[0].Value++
	require.Equal(t, "Overloaded", s.after(time.Second))
}
