package monitor

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/post/transfer"
)

const workerProbeInterval = 5 * time.Second

// probeResults has what the last probe of each silent worker has found, by the name of its process
// (docs/design/services.md).
type probeResults map[string]probeResult

type probeResult struct {
	text  string
	class errclass.Class
}

// silentWorkers returns the workers that were lost, and the stopped ones whose disks an identity needs.
func (v *FarmView) silentWorkers() (silent []activation.Worker) {
	for _, worker := range slices.Concat(v.rows.workers, v.rows.stopped) {
		shouldReport := !worker.Stopped || v.isMissed(&worker)
		if shouldReport && !v.rows.isWorkerUp(worker.Seen) {
			silent = append(silent, worker)
		}
	}
	return silent
}

// isMissed reports whether a stopped worker has no successor, although an identity needs one of its disks.
func (v *FarmView) isMissed(stopped *activation.Worker) bool {
	isSuccessor := func(w activation.Worker) bool { return w.Place == stopped.Place }
	if slices.ContainsFunc(v.rows.workers, isSuccessor) {
		return false
	}
	for i := range v.rows.disks {
		if disk := &v.rows.disks[i]; disk.Worker == stopped.Name && v.isNeeded(disk) {
			return true
		}
	}
	return false
}

// lostWorkers describes the silent workers with all that the node knows of them.
func (v *FarmView) lostWorkers() (places []place) {
	for _, worker := range v.silentWorkers() {
		name := cmp.Or(workerName(worker.Place), worker.Name)
		event := " was last seen at "
		if worker.Stopped {
			event = " was stopped at "
		}
		found := v.rows.probed[worker.Name]
		if barred, isBarred := v.rows.lockout(worker.Place); isBarred {
			found = probeResult{text: "it " + barred.text, class: barred.class}
		}
		text := name + event + worker.Seen.UTC().Format(time.DateTime) + " UTC"
		if found.text != "" {
			text += " (" + found.text + ")"
		}
		isLockedOut := found.class.Origin() == errclass.OfCredentials // it does not come back by itself
		isIdle := !isLockedOut && !v.hasProofsDue(worker.Place)
		places = append(places, place{
			text: text, worker: worker.Place, class: found.class,
			sparesProofs: isIdle, planned: isIdle && worker.Stopped,
		})
	}
	return places
}

// hasProofsDue reports whether the absence of a storage worker endangers a proof, by the rule that decides whether its
// machine may be rebooted.
func (v *FarmView) hasProofsDue(worker string) bool {

	var machine pb.StorageWorker
	for i := range v.rows.disks {
		if row := &v.rows.disks[i]; row.Place.Worker == worker {
			v.addDueProofs(&machine, row)
		}
	}
	return machine.ProofsDue+machine.ProofsOverdue > 0
}

// probeSilentWorkers probes the workers that the problem WorkerLost names, until ctx ends.
func (m *Monitor) probeSilentWorkers(ctx context.Context) {
	for range actor.Every(ctx, workerProbeInterval) {
		if snapshot := m.current.Load(); snapshot != nil {
			m.probed.Store(new(probeAll(ctx, snapshot.workersToProbe())))
		}
	}
}

func (v *FarmView) workersToProbe() []activation.Worker {
	named := Window(v.silentWorkers(), 0, maxNamedPlaces)
	return slices.DeleteFunc(named, func(w activation.Worker) bool {
		_, isBarred := v.rows.lockout(w.Place)
		return len(w.LabelServer.Addresses) == 0 || isBarred
	})
}

func probeAll(ctx context.Context, workers []activation.Worker) probeResults {
	results := make([]probeResult, len(workers))
	var probes actor.Group
	for i := range workers {
		server := workers[i].LabelServer
		server.Worker = workers[i].Place
		probes.Spawn(func() { results[i] = describeProbe(transfer.Probe(ctx, &server)) })
	}
	probes.Join()
	byName := make(probeResults, len(workers))
	for i := range workers {
		byName[workers[i].Name] = results[i]
	}
	return byName
}

// classesOfProbes translates the errors that tell something about a worker. The other errors get no advice.
var classesOfProbes = map[errclass.Class]errclass.Class{
	errclass.Refused:     errclass.WorkerDown,
	errclass.Unreachable: errclass.WorkerUnreachable,
	errclass.PacketsLost: errclass.PacketsLost,
	errclass.Timeout:     errclass.Timeout,
}

// describeProbe does not say that the worker runs, because any process can claim its name.
func describeProbe(condition transfer.Condition, err error) probeResult {
	switch {
	case err != nil:
		text := fmt.Sprintf("the node's probe failed: %.500v", err) // it has the addresses that the worker has chosen
		return probeResult{text: text, class: classesOfProbes[errclass.Of(err)]}
	case condition.Error != "":
		text := "a process with its name reports that it cannot reach the node: " + condition.Error
		return probeResult{text: text, class: condition.Class}
	default:
		return probeResult{text: "a process with its name responds and reports no error"}
	}
}
