package monitor

import (
	"io"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/health"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// The times of the default schedule in epoch 30.
var (
	midRound          = mainnet.EpochStart(30).Add(48 * time.Hour)
	gapOpens          = mainnet.RoundEnds(30)
	registrationOpens = mainnet.WindowOpens(31)
	gapCloses         = mainnet.RoundStart(31)
)

const (
	// oneLayer is the limit for a problem that costs the rewards of each layer, or is an attack.
	oneLayer = 5 * time.Minute
	// soon is the limit for a problem that leaves hours or days.
	soon = 30 * time.Minute
)

func incident(event string) func(*mainnetFarm) {
	return func(f *mainnetFarm) {
		f.incidents = []activation.Incident{{Event: event, Kind: 1, TaskKind: contract.PostInit}}
	}
}

// behind stops a layer of the status at midRound.
func behind(of func(*nodeHealth) *wire.LayerID) func(*mainnetFarm) {
	return func(f *mainnetFarm) { *of(&f.health) = farmNetwork.Clock().LayerAt(midRound) }
}

func stuckIn(step activation.Step, publish wire.EpochID, message string) func(*mainnetFarm) {
	return func(f *mainnetFarm) { f.steps[0].Step, f.steps[0].Publish, f.steps[0].Message = step, publish, message }
}

func stoppedFor(reason signing.Reason) func(*mainnetFarm) {
	return func(f *mainnetFarm) { f.steps[0].Step, f.details[0].Signing = activation.Step(reason.State()), reason }
}

func eachTask(kind contract.TaskKind, change func(*activation.Task)) func(*mainnetFarm) {
	return func(f *mainnetFarm) {
		for i := range f.tasks {
			if f.tasks[i].Kind == kind {
				change(&f.tasks[i])
			}
		}
	}
}

func fails(t *activation.Task) {
	t.State, t.Heartbeat, t.Error, t.Delayed = contract.TaskStateWaiting, nil, "input/output error", true
}

// mainnetFaults has a fault for each problem that the gateway finds: when it begins, and how much later the alert may
// come so that an operator can still act.
var mainnetFaults = []struct {
	problem *problems.Problem
	at      time.Time
	within  time.Duration
	fault   func(*mainnetFarm)
}{
	{problems.DatabaseDown, midRound, time.Minute, func(f *mainnetFarm) { f.health.databaseErr = io.EOF }},
	{problems.DatabaseLocked, midRound, time.Minute, func(f *mainnetFarm) { f.health.lock = &health.Lock{PID: 7} }},
	{problems.CommitsWaiting, midRound, time.Minute, func(f *mainnetFarm) {
		f.health.lock = &health.Lock{CommitWait: "SyncRep"}
	}},
	{problems.StatusIncomplete, midRound, oneLayer, func(f *mainnetFarm) { f.health.rowsErr = io.EOF }},
	{problems.NATSDown, midRound, time.Minute, func(f *mainnetFarm) { f.health.busErr = io.EOF }},
	{problems.ServiceDown, midRound, time.Minute, func(f *mainnetFarm) { f.health.gossipErr = io.EOF }},
	{problems.ServiceStarting, midRound, soon, func(f *mainnetFarm) {
		f.health.starting = map[string]string{contract.StateService: "it recovers"}
	}},
	{problems.ServiceDown, midRound, time.Minute, func(f *mainnetFarm) { f.health.signs.Consensus = &midRound }},
	// A PoET that stopped a week ago is still a problem when its proof is due.
	{problems.PoetStopped, gapOpens, time.Minute, func(f *mainnetFarm) { f.health.signs.PoET = &midRound }},

	{problems.NodeIsolated, midRound, oneLayer, func(f *mainnetFarm) { f.health.peers.Peers = 0 }},
	{problems.NotSynced, midRound, oneLayer, func(f *mainnetFarm) { f.health.peers.Synced = false }},
	{problems.CatchingUp, midRound, 2 * soon, func(f *mainnetFarm) {
		f.health.peers.Synced, f.health.peers.ATXSynced = false, true
		f.health.layers.Processed = wire.LayerID(f.now.Sub(midRound).Seconds())
	}},
	{problems.NodeIsolated, midRound, oneLayer, func(f *mainnetFarm) { f.health.peers.Silent = true }},
	{problems.ClockWrong, midRound, oneLayer, func(f *mainnetFarm) {
		f.health.peers.Synced, f.health.layers.Processed = false, f.health.layers.Current+12
	}},
	{problems.UpgradeNeeded, midRound, soon, func(f *mainnetFarm) {
		f.health.peers.LackedVersion = 1
		f.health.peers.LackedEpoch = 40
	}},
	{problems.BeaconMissing, midRound, oneLayer, func(f *mainnetFarm) { f.health.signs.Beacon = false }},
	{problems.ConsensusFailing, midRound, oneLayer, func(f *mainnetFarm) { f.health.tip.emptyLayers = 2 }},
	{problems.LayersBehind, midRound, soon, behind(func(v *nodeHealth) *wire.LayerID {
		return &v.layers.Processed
	})},
	{problems.ConsensusFailing, midRound, soon, behind(func(v *nodeHealth) *wire.LayerID { return &v.layers.Applied })},
	{problems.LayersBehind, midRound, 3 * soon, behind(func(v *nodeHealth) *wire.LayerID { return &v.layers.Applied })},
	{problems.LayersBehind, midRound, 2 * soon, behind(func(v *nodeHealth) *wire.LayerID { return &v.lastBlock })},
	{problems.NetworkPaused, midRound, oneLayer, withoutATXs},
	{problems.NetworkStopped, midRound, oneLayer, pausedTooLong},
	{problems.WeightSilent, midRound, oneLayer, func(f *mainnetFarm) {
		f.health.layers.SilentSince, f.health.layers.SilentShare = f.health.layers.Current-1, 0.5
	}},
	{problems.NodeForked, midRound, oneLayer, contradictsTrustedLayer},
	{problems.PeersForked, midRound, oneLayer, forkedPeers(2, 4)},
	{problems.TrustedLayerMissing, midRound, oneLayer, awaitsTrustedLayer},
	{problems.EligibilitiesLost, midRound, oneLayer, func(f *mainnetFarm) {
		f.earnings.recentLosses = map[wire.NodeID]loss{{}: {1, notSigned}}
	}},

	{problems.GuardRefusal, midRound, oneLayer, incident(activation.IncidentRefused)},
	{problems.IdentityWithoutLease, midRound, oneLayer, incident(activation.IncidentLease)},
	{problems.ChainBroken, midRound, oneLayer, func(f *mainnetFarm) {
		f.steps[0].Step, f.steps[0].Message = activation.StepHalted, "the identity's last ATX has not arrived"
	}},
	{problems.SigningHalted, midRound, oneLayer, stoppedFor(signing.Copied)},
	{problems.EvidenceMissing, midRound, oneLayer, func(f *mainnetFarm) {
		f.details[0].Signing, f.health.peers.Evidence = signing.Confirmed, contract.EvidenceAwaited
	}},
	{problems.IdentityMalicious, midRound, oneLayer, stoppedFor(signing.Malicious)},
	{problems.KeyMissing, midRound, oneLayer, func(f *mainnetFarm) {
		f.keys[wire.NodeID{}], f.earnings.weights = false, map[wire.NodeID]uint64{{}: 1}
	}},
	{problems.IdleKeyMissing, midRound, soon, func(f *mainnetFarm) { f.keys[wire.NodeID{}] = false }},
	{problems.KeyNotBackedUp, midRound, soon, func(f *mainnetFarm) { f.backups = f.backups[1:] }},
	{problems.KeyNotCopied, midRound, soon, func(f *mainnetFarm) { f.keyCopies.Replicas = 2 }},
	{problems.SmeshingStopped, midRound, soon, func(f *mainnetFarm) { f.health.settings.Smeshing = false }},
	{problems.WrongCommitment, midRound, soon, func(f *mainnetFarm) { f.steps[0].WrongCommitment = true }},
	{problems.ScheduleUnknown, midRound, soon, func(f *mainnetFarm) {
		f.scheduled[wire.NodeID{}] = activation.IdentitySchedule{State: schedule.State{Option: "gone"}}
	}},

	{problems.ATXAtRisk, registrationOpens, oneLayer, stuckIn(activation.StepRegister, 31, "refused")},
	{problems.ATXAtRisk, registrationOpens, 50 * time.Minute, stuckIn(activation.StepRegister, 31, "")},
	{problems.StepFailing, gapOpens, soon, stuckIn(activation.StepWaitPoet, 30, "no proof")},
	{problems.ATXAtRisk, gapOpens, 200 * time.Minute, stuckIn(activation.StepWaitPoet, 30, "")},
	{problems.ATXAtRisk, gapOpens, 200 * time.Minute, stuckIn(activation.StepProve, 30, "it failed")},
	// The ATX itself can still be saved, for four days.
	{problems.ATXAtRisk, gapCloses, oneLayer, stuckIn(activation.StepProve, 30, "")},
	{problems.StepFailing, midRound, soon, func(f *mainnetFarm) {
		f.steps[0].Step, f.steps[0].Publish, f.steps[0].Since = activation.StepWaitData, 0, mainnet.EpochStart(29)
	}},
	{problems.ATXMissed, midRound, soon, incident(activation.IncidentMissed)},

	{problems.DiskUnavailable, midRound, time.Minute, func(f *mainnetFarm) { f.disks[0].Seen = midRound }},
	{problems.WorkerRefused, midRound, time.Minute, func(f *mainnetFarm) {
		f.workers[0].Refusal = "its name is in use"
	}},
	{problems.WorkerLost, midRound, time.Minute, func(f *mainnetFarm) { f.workers[0].Seen = midRound }},
	{problems.PostDataUnavailable, midRound, oneLayer, func(f *mainnetFarm) { f.steps[0].Unavailable = true }},
	{problems.PostDataWithoutKey, midRound, soon, func(f *mainnetFarm) {
		f.datasets = []farm.Dataset{{Node: wire.NodeID{31: 1}, Copies: []farm.Copy{f.copyOn(0)}}}
	}},
	{problems.NoSpaceForData, midRound, soon, func(f *mainnetFarm) { f.disks[0].Capacity, f.disks[1].Capacity = 0, 0 }},
	{problems.TaskFailing, gapOpens, soon, eachTask(contract.PostProve, fails)},
	{problems.TaskFailing, midRound, soon, eachTask(contract.PostInit, fails)},
	{problems.TaskFailing, midRound, soon, func(f *mainnetFarm) {
		f.disks[1].Status.Free = 1 << 50
		move := f.addTask(contract.PostInit, f.steps[0].Node, midRound, false)
		move.MoveTo, move.MovingTo = "rack1", "disk1"
		move.HasSource = true
		fails(move)
	}},
	{problems.TaskFailed, midRound, soon, incident(activation.IncidentTask)},
	{problems.TaskWithoutWorker, gapOpens, 15 * time.Minute, eachTask(contract.PostProve, func(t *activation.Task) {
		t.State, t.Heartbeat = contract.TaskStateWaiting, nil
	})},
	{problems.TaskWithoutWorker, midRound, oneLayer, func(f *mainnetFarm) {
		f.tasks = slices.DeleteFunc(f.tasks, func(t activation.Task) bool { return t.Disk != "" })
	}},
	{problems.TaskStalled, gapOpens, soon, eachTask(contract.PostProve, func(t *activation.Task) {
		t.Advanced = &gapOpens
	})},
	{problems.TaskStalled, midRound, soon, eachTask(contract.PostInit, func(t *activation.Task) {
		t.Advanced = &midRound
	})},
	{problems.ProofsLate, gapOpens, soon, func(f *mainnetFarm) {
		f.rehearse("disk0", diskRate/2)
		eachTask(contract.PostProve, func(t *activation.Task) { t.Done, t.PerSecond = t.Done/2, t.PerSecond/2 })(f)
	}},
	{problems.DiskTooSlow, midRound, soon, func(f *mainnetFarm) { f.rehearse("disk0", diskRate/2) }},
}
