package monitor

import (
	"fmt"
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"

	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// Each cause of a pause explains only its own symptoms, so that a second fault stays at the top.
var (
	ofEmptyLayers = []*problems.Problem{
		problems.ConsensusFailing, problems.FinalityDelayed, problems.DutyFailed, problems.EligibilitiesLost,
	}
	ofMissedATXs = []*problems.Problem{problems.ATXMissed}
	ofNoATXs     = slices.Concat(ofEmptyLayers, ofMissedATXs, []*problems.Problem{problems.BootstrapDocumentOverdue})
	ofNoBeacon   = slices.Concat(ofEmptyLayers, []*problems.Problem{problems.BeaconAtRisk, problems.BeaconMissing})
	ofAnyCause   = slices.Concat(ofNoATXs, ofNoBeacon)
)

const adviceOnATXs = "Keep the node running so that its identities register and publish. Restarting it does not " +
	"help. If you run one of the network's PoETs, keep it running too."

// pauseProblem returns a problem with its own advice. Without one, it has the catalogue's.
func pauseProblem(cause *problems.Problem, summary, advice string, symptoms []*problems.Problem) *triage.Problem {
	found := layerProblem(cause, summary, noLayerCount)
	found.Remedy = advice
	found.ExplainsOnly = symptoms
	return found
}

func (e *pauseEvidence) missedRegistration() *triage.Problem {
	summary := fmt.Sprintf("The network has paused because no identity has an ATX for epoch %d. %s",
		e.epoch(), e.returnOfATXs())
	return pauseProblem(problems.NetworkPaused, summary, adviceOnATXs, ofNoATXs)
}

func (e *pauseEvidence) abandoned(epochs uint32) *triage.Problem {
	summary := fmt.Sprintf("The network has stopped: no identity has published an ATX for more than %s",
		english.Plural(int(epochs), "epoch", ""))
	advice := "Waiting does not help. If one of the network's PoETs can still be started, start it and an identity, " +
		"and blocks resume within three epochs. Otherwise restart the network from a checkpoint, which keeps all " +
		"balances and identities: " + problems.RestartGuide + "."
	return pauseProblem(problems.NetworkStopped, summary, advice, ofAnyCause)
}

func (e *pauseEvidence) withoutBeacon() *triage.Problem {
	summary := fmt.Sprintf("The network has paused because epoch %d has no beacon and no bootstrap server is "+
		"responding. Blocks resume a few layers after one responds", e.epoch())
	advice := "Start one of the network's bootstrap servers, or notify its operator. If one is running, check that " +
		"this machine can reach `bootstrap-url`. If all servers and their keys are lost, restart the network from a " +
		"checkpoint: " +
		problems.RestartGuide + "."
	return pauseProblem(problems.NetworkPaused, summary, advice, ofNoBeacon)
}

func (e *pauseEvidence) withoutVotes() *triage.Problem {
	measured := e.params.Epoch(e.layers.Current - turnoutLag)
	summary := fmt.Sprintf("The network has paused because too little of its weight is voting. Blocks resume when "+
		"the rest votes again, or in the first epoch for which the rest has no ATX, at the earliest %s",
		e.epochText(measured+1))
	advice := "Keep the node running. Ask other members whether their nodes are down. If they have blocks, this node " +
		"is on the smaller side of a partition: connect it to them through the `direct` setting."
	found := pauseProblem(problems.NetworkPaused, summary, advice, ofEmptyLayers)
	found.Detail = fmt.Sprintf("%.0f%% of the weight is offline or cut off from this node", 100*e.peers.Network.Absent)
	if e.peers.Network.Consensus.BootstrapFailing {
		found.Detail += ". No bootstrap server is responding either, so check this machine's connection first"
	}
	return found
}

func (e *pauseEvidence) recovering(end wire.LayerID, symptoms []*problems.Problem) *triage.Problem {
	summary := "The network has paused and is resuming. Payments will be executed again once votes have decided the " +
		"missed layers, which should be before " + timeText(e.params.Clock().Start(end))
	return pauseProblem(problems.NetworkPaused, summary, "Keep the node running, because its votes help.", symptoms)
}

// registeredSteps come after a PoET has accepted an identity.
var registeredSteps = []activation.Step{
	activation.StepWaitPoet, activation.StepProve, activation.StepWaitPublish, activation.StepPublish,
}

// firstLocalTarget returns the first future epoch for which a local identity is registered; 0 if there is none.
func (e *pauseEvidence) firstLocalTarget() (first wire.EpochID) {
	for i := range e.farm.steps {
		step := &e.farm.steps[i]
		isRegistered := slices.Contains(registeredSteps, step.Step) && step.Publish >= e.epoch()
		isOnItsWay := isRegistered && step.Message == ""
		if isOnItsWay && (first == 0 || step.Publish+1 < first) {
			first = step.Publish + 1
		}
	}
	return first
}

// awaitsATX reports whether the next epoch has an ATX, or will get one of a local identity.
func (e *pauseEvidence) awaitsATX() bool {
	return !e.chain.lacksNextATXs || e.firstLocalTarget() == e.epoch()+1
}

// returnOfATXs says when an epoch will have ATXs again. The node knows only the registrations of its own identities.
func (e *pauseEvidence) returnOfATXs() string {
	if e.awaitsATX() {
		return "Blocks resume with " + e.epochText(e.epoch()+1)
	}
	if target := e.firstLocalTarget(); target > 0 {
		return "Blocks resume by " + e.epochText(target)
	}
	next := atx.CalendarOf(e.params).PlanChallenge(e.now, nil)
	return "Blocks resume by " + e.epochText(next.Publish+1) + ", if an identity registers for the next PoET round"
}

func (e *pauseEvidence) epochText(epoch wire.EpochID) string {
	return fmt.Sprintf("epoch %d (%s)", epoch, timeText(e.params.Clock().Start(e.params.FirstLayer(epoch))))
}

func timeText(t time.Time) string { return t.UTC().Format(time.DateTime) + " UTC" }
