package monitor

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// story shows a monitor a farm on mainnet at later and later times.
type story struct {
	*Monitor
	now    time.Time
	status *pb.Status
	alerts []triage.Alert
	// reported and pending are what activation reports.
	reported, pending []contract.ProblemFinding
}

func newStory() *story { return &story{Monitor: mainnetMonitor(), now: midRound} }

// after returns the status after some time with some faults, in the form "cause(consequence) | notice".
func (s *story) after(passed time.Duration, faults ...func(*mainnetFarm)) string {
	s.now = s.now.Add(passed)
	f := farmAt(s.now)
	for _, fault := range faults {
		fault(f)
	}
	s.triage.Receive(s.now, contract.ActivationService,
		contract.ProblemReport{Findings: s.reported, Pending: s.pending})
	s.health, s.farm = f.health, placedView(f.farmRows)
	s.status, s.alerts = s.Monitor.status(s.now)
	if len(s.status.Notices) == 0 {
		return outline(s.status.Problems)
	}
	return strings.TrimSpace(outline(s.status.Problems) + " | " + outline(s.status.Notices))
}

func outline(all []*pb.Problem) string {
	var parts []string
	for _, p := range all {
		part := p.Alert
		if len(p.Consequences) > 0 {
			part += "(" + outline(p.Consequences) + ")"
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, " ")
}

// onSecondDisk is the first identity of disk1.
const onSecondDisk = 2 * perGap

func lacksData(identity int) func(*mainnetFarm) {
	return func(f *mainnetFarm) { f.steps[identity].Unavailable = true }
}

func missedATX(identity byte, epoch wire.EpochID) func(*mainnetFarm) {
	return func(f *mainnetFarm) {
		incident := activation.Incident{Event: activation.IncidentMissed, Node: wire.NodeID{identity}, Epoch: epoch}
		f.incidents = append(f.incidents, incident)
	}
}

func firstDiskFails(f *mainnetFarm) { f.disks[0].Status.Error = "input/output error" }

func noBlocks(f *mainnetFarm) { f.health.lastBlock -= 2 * problems.BlockLag }

func TestTree_CauseExplainsOnlyItsOwnIdentities(t *testing.T) {
	s := newStory()
	faults := []func(*mainnetFarm){firstDiskFails, lacksData(0), lacksData(onSecondDisk), missedATX(0, 31)}
	s.after(0, faults...)
	later := s.after(time.Hour, faults...)
	require.Regexp(t, `^DiskUnavailable\(PostDataUnavailable .*ATXMissed.*\) PostDataUnavailable$`, later)
	require.Equal(t, "/identities/"+wire.NodeID{onSecondDisk}.String(), s.status.Problems[1].Page)
}

func TestTree_IdentitiesStopTheLayersOnlyOfAStandaloneNetwork(t *testing.T) {
	s := newStory()
	s.after(0, lacksData(0), noBlocks)
	require.Equal(t, "PostDataUnavailable LayersBehind", s.after(time.Minute, lacksData(0), noBlocks))
	standalone := func(f *mainnetFarm) { f.standalone = true }
	require.Equal(t, "PostDataUnavailable(LayersBehind)", s.after(time.Minute, lacksData(0), noBlocks, standalone))
}

func TestTree_CauseComesFirstAlthoughItsDelayIsLonger(t *testing.T) {
	s := newStory()
	s.pending = []contract.ProblemFinding{{Problem: "PoetFailing", Subject: "http://a: refused"}}
	require.Empty(t, s.after(0))

	s.now = gapCloses.Add(-time.Minute)
	require.Equal(t, "PoetFailing(ATXAtRisk StepFailing)",
		s.after(0, stuckIn(activation.StepRegister, 31, "refused")))
	require.True(t, s.status.Problems[0].Critical, "a cause is as urgent as its consequences")
	require.True(t, s.alerts[0].Due)
	require.False(t, s.alerts[1].Due, "a consequence is no alert of its own")
}

func TestTree_FailingTaskIsNoMissingWorker(t *testing.T) {
	s := newStory()
	fullDisk := func(f *mainnetFarm) { fails(&f.tasks[0]) }
	s.after(0, fullDisk)
	require.Equal(t, "TaskFailing", s.after(time.Minute, fullDisk))
	require.Contains(t, s.status.Problems[0].Detail, "input/output error")
}

func TestNotices_BecomeProblemsAfterTheirDelay(t *testing.T) {
	s := newStory()
	noPeers := func(f *mainnetFarm) { f.health.peers.Peers = 0 }
	require.Equal(t, "| NodeIsolated", s.after(0, noPeers))
	require.False(t, s.status.Notices[0].Critical)
	require.Zero(t, exported(s.Monitor))
	require.Equal(t, "NodeIsolated", s.after(problems.NodeIsolated.For, noPeers))
	require.Equal(t, 1, exported(s.Monitor))
}

func TestEndedCause_LastsUntilANewLoss(t *testing.T) {
	s := newStory()
	require.Equal(t, "PostDataUnavailable(ATXMissed)", s.after(0, lacksData(0), missedATX(0, 31)))
	require.Equal(t, "| ATXMissed", s.after(time.Second, missedATX(0, 31)))
	require.Equal(t, "| ATXMissed", s.after(time.Hour, missedATX(0, 31)))
	require.Zero(t, exported(s.Monitor))
	require.Equal(t, "ATXMissed", s.after(time.Hour, missedATX(0, 32)))
}

func TestEndedCause_HidesNoOtherLoss(t *testing.T) {
	s := newStory()
	s.after(0, lacksData(0), missedATX(0, 31))
	require.Equal(t, "| ATXMissed", s.after(time.Second, missedATX(0, 31)))
	require.Equal(t, "ATXMissed", s.after(time.Second, missedATX(0, 31), missedATX(1, 31)))
}

func TestEndedCause_CauseEndsForOneIdentityAfterAnother(t *testing.T) {
	s := newStory()
	s.after(0, lacksData(0), lacksData(1))
	require.Equal(t, "PostDataUnavailable | ATXMissed", s.after(time.Second, missedATX(0, 31), lacksData(1)))
	require.Equal(t, "| ATXMissed", s.after(time.Second, missedATX(0, 31), missedATX(1, 31)))
}

func TestEndedCause_OfThePresentEndsSoon(t *testing.T) {
	s := newStory()
	s.after(0, firstDiskFails, lacksData(0))
	require.Equal(t, "| PostDataUnavailable", s.after(time.Second, lacksData(0)))
	require.Equal(t, "PostDataUnavailable", s.after(30*time.Second, lacksData(0)))
}

func TestEndedCause_RestartExplainsLostLayersButNoLostEpoch(t *testing.T) {
	s := newStory()
	s.triage.NoteStart(s.now)
	lostLayer := func(f *mainnetFarm) { f.earnings.recentLosses = map[wire.NodeID]loss{{1}: {1, nodeDown}} }
	require.Equal(t, "ATXMissed | EligibilitiesLost", s.after(time.Second, lostLayer, missedATX(0, 31)))
}

func TestEndedCause_HidesNoLastingFault(t *testing.T) {
	s := newStory()
	s.triage.NoteStart(s.now)
	failedCheck := incident(activation.IncidentTask)
	require.Equal(t, "| TaskFailed", s.after(time.Second, failedCheck))
	require.Equal(t, "TaskFailed", s.after(time.Hour, failedCheck))
}

func TestEndedCause_ExplainsNoOtherFault(t *testing.T) {
	s := newStory()
	s.after(0, lacksData(0), incident(activation.IncidentTask))
	faults := []func(*mainnetFarm){incident(activation.IncidentTask), stuckIn(activation.StepProve, 30, "it failed")}
	s.after(time.Second, faults...)
	require.Equal(t, "StepFailing | TaskFailed", s.after(2*time.Minute, faults...))
}

func TestNotices_HideNoUrgentConsequence(t *testing.T) {
	s := newStory()
	s.now = gapCloses.Add(-time.Minute)
	noPeers := func(f *mainnetFarm) { f.health.peers.Peers = 0 }
	require.Equal(t, "NodeIsolated(ATXAtRisk)", s.after(0, noPeers, stuckIn(activation.StepRegister, 31, "")))
}

func TestTree_WorkerExplainsNoFaultOfTheNode(t *testing.T) {
	s := newStory()
	lie := contract.ProblemReport{Replica: "liar", Findings: []contract.ProblemFinding{{Problem: "DiskFull"}}}
	s.triage.Receive(s.now, contract.PostWorkerService, lie)
	require.Equal(t, "DiskFull DatabaseDown", s.after(0, func(f *mainnetFarm) { f.health.databaseErr = io.EOF }))
}

func TestTree_ClockThatJumpsRaisesNothingBeforeItsCause(t *testing.T) {
	s := newStory()
	require.Empty(t, s.after(0))
	doubted := func(f *mainnetFarm) {
		f.health.peers.Synced, f.health.peers.ClockDoubted = false, true
		f.workers[0].Seen = midRound
	}
	require.Equal(t, "| NotSynced", s.after(time.Hour, doubted))
	contradicted := func(f *mainnetFarm) { f.health.peers.ClockOffset = -time.Hour }
	require.Equal(t, "ClockWrong", s.after(time.Second, doubted, contradicted))
}

func TestAdvice_FitsHowTheNodeIsRun(t *testing.T) {
	for advice, setup := range map[string]problems.Setup{
		"journalctl": {Manager: problems.Systemd, PrivateDatabase: true, OneProcess: true},
		"kubectl":    {Manager: problems.Kubernetes},
		"--database": {},
	} {
		s := newStory()
		s.triage = triage.New(setup, "", farmNetwork.LayerDuration)
		s.after(0, func(f *mainnetFarm) { f.health.databaseErr = io.EOF })
		require.Contains(t, s.status.Problems[0].Resolution, advice)
	}
}

func TestCost_CountsOnlyTheIdentitiesConcerned(t *testing.T) {
	v := placedView(healthy())
	v.rows.earnings.income.entitled = make(map[targetOf]uint64)
	for i, identity := range v.identities {
		v.rows.earnings.income.entitled[targetOf{v.rows.steps[i].Node, 30}] = 10 * rewards.SMH
		identity.Income = []*pb.Income{
			{Epoch: 29, Lost: 7 * rewards.SMH}, {Epoch: 30, Expected: 9 * rewards.SMH, Lost: rewards.SMH},
		}
	}
	ofOne := triage.IdentitiesProblem(problems.PostDataUnavailable,
		[]triage.IdentityFinding{{Identity: v.identities[0]}})
	require.Regexp(t, `About 10\S* SMH per epoch is at stake, from 1 identity. 1\S* SMH`,
		v.costOf([]triage.Problem{ofOne}, 30))
	require.Regexp(t, `About 20\S* SMH`,
		v.costOf([]triage.Problem{triage.NewProblem(problems.NodeIsolated, "", "")}, 30))
}
