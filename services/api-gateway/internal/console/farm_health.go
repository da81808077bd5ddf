package console

import (
	"slices"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

// health is the state of a disk or a machine. Its sign tells it from the others without colour.
type health struct{ Text, Tone, Sign string }

var (
	revoked        = health{pb.WorkerRevoked, "bad", "×"}
	uninvited      = health{pb.WorkerNeedsInvitation, "bad", "×"}
	invited        = health{pb.WorkerInvited, "bad", "×"}
	silent         = health{"silent", "bad", "×"}
	notAvailable   = health{"unavailable", "bad", "×"}
	dataUnusable   = health{"damaged", "bad", "≠"}
	proofsLate     = health{"late", "bad", "!"}
	workerLost     = health{"worker lost", "warn", "⊘"}
	diskRefused    = health{"disk refused", "warn", "⊘"}
	outOfService   = health{"out of service", "warn", "⊘"}
	mayNotFit      = health{"may be late", "warn", "≈"}
	hasWarning     = health{"warning", "warn", "▲"}
	hot            = health{"hot", "warn", "▲"}
	notKnown       = health{"unknown", "unknown", "?"}
	notMeasured    = health{"not measured", "unknown", "?"}
	draining       = health{"draining", "busy", "↑"}
	filling        = health{"filling", "busy", "↓"}
	inTime         = health{"on time", "good", "✓"}
	working        = health{"working", "busy", "→"}
	drained        = health{"drained", "idle", "□"}
	replaced       = health{"replaced", "idle", "↔"}
	nothingToProve = health{"nothing to prove", "idle", "–"}
	empty          = health{"empty", "idle", "○"}
	idle           = health{"idle", "idle", "–"}

	worstFirst = []health{
		revoked, uninvited, invited, silent, notAvailable, dataUnusable, proofsLate,
		workerLost, diskRefused, outOfService, mayNotFit, hasWarning, hot,
		notKnown, notMeasured, draining, filling, inTime, working,
		drained, replaced, nothingToProve, empty, idle,
	}
)

func compareHealth(a, b health) int { return slices.Index(worstFirst, a) - slices.Index(worstFirst, b) }

// healthOfDisk returns the worst that is true of a disk. Only a forecast makes a disk good.
func healthOfDisk(disk *monitor.Disk) health {
	isDrained := disk.Drain != nil && disk.Drain.Done == disk.Drain.Total
	switch {
	case disk.Error == "":
		return healthOfAvailableDisk(disk, isDrained)
	case disk.Identities > 0:
		return notAvailable
	case isDrained && disk.Replaced: // "drained" could make somebody pull its successor
		return replaced
	case isDrained:
		return drained
	default:
		return outOfService
	}
}

func healthOfAvailableDisk(disk *monitor.Disk, isDrained bool) health {
	switch {
	case disk.Unusable > 0:
		return dataUnusable
	case disk.Late > 0, slices.ContainsFunc(disk.Gaps, func(gap *pb.GapForecast) bool { return gap.Late > 0 }):
		return proofsLate
	case slices.ContainsFunc(disk.Gaps, func(gap *pb.GapForecast) bool { return gap.Margin.AsDuration() < 0 }):
		return mayNotFit
	case needsALook(disk):
		return hasWarning
	case isDrained:
		return drained
	case disk.Drain != nil:
		return draining
	case disk.Filling != nil:
		return filling
	case disk.Identities == 0 && len(disk.Copies) == 0:
		return empty
	case disk.Identities == 0:
		return nothingToProve
	case disk.BytesPerSecond == 0:
		return notMeasured
	case len(disk.Gaps) == 0:
		return nothingToProve
	default:
		return inTime
	}
}

// needsALook reports whether the page of a disk has a warning or an error.
func needsALook(disk *monitor.Disk) bool {
	hasFailingTask := slices.ContainsFunc(disk.Tasks, func(task *pb.Task) bool { return task.Error != "" })
	hasFaultyCopy := slices.ContainsFunc(disk.Copies, monitor.IsFaulty)
	return disk.Warning != "" || disk.DrainObstacle != "" || hasFailingTask || hasFaultyCopy
}

// lockouts has the health of the machines whose workers the node does not accept, by their state.
var lockouts = map[string]health{
	pb.WorkerRevoked: revoked, pb.WorkerNeedsInvitation: uninvited, pb.WorkerInvited: invited,
}

// healthOfWorkers returns the health of a machine apart from its disks.
func healthOfWorkers(machine *monitor.Machine) health {
	if lockout, isLockedOut := lockouts[machine.State]; isLockedOut {
		return lockout
	}
	isStopped := machine.Storage != nil && !machine.Storage.Running
	switch {
	case isStopped && machine.Storage.Identities > 0:
		return silent
	case slices.ContainsFunc(machine.Workers, func(w *pb.Worker) bool { return w.UnavailableSince != nil }):
		return workerLost
	case machine.Refusal != "":
		return diskRefused
	case slices.ContainsFunc(machine.Workers, hasHotSensor):
		return hot
	case slices.ContainsFunc(machine.Workers, func(w *pb.Worker) bool { return w.Running > 0 }):
		return working
	default:
		return idle
	}
}

// hotCelsius is about where CPUs and GPUs begin to throttle.
const hotCelsius = 85

func isHot(celsius float64) bool { return celsius >= hotCelsius }

func hasHotSensor(worker *pb.Worker) bool {
	for _, celsius := range worker.Temperatures {
		if isHot(celsius) {
			return true
		}
	}
	return false
}
