package bench

import (
	"context"
	"slices"
	"time"

	"github.com/prometheus/procfs"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/wire"
)

// farmTimes are CPU times of a farm.
type farmTimes struct {
	// node is the time of all processes but the prover. It includes postgres.
	node, postgres time.Duration
	prover         time.Duration
	// activations has the time of each process that has the service activation.
	activations []time.Duration
}

func (t *farmTimes) since(earlier farmTimes) farmTimes {
	used := farmTimes{
		node: t.node - earlier.node, postgres: t.postgres - earlier.postgres, prover: t.prover - earlier.prover,
	}
	for i := range t.activations {
		used.activations = append(used.activations, t.activations[i]-earlier.activations[i])
	}
	return used
}

// farmMemory is the memory of a farm in bytes. The node's part has all processes but the prover.
type farmMemory struct{ node, prover float64 }

// cycleLayers is the number of layers in which identities register, prove and publish: the last one of an epoch, and
// the first one of the next.
const cycleLayers = 2

// farmResult is what a farm has used.
type farmResult struct {
	farmSetup
	// quiet is a layer without work for ATXs, as nearly all layers of a real epoch are. cycle has the cycleLayers.
	quiet, cycle farmTimes
	// memory has the peaks.
	memory farmMemory
}

// measure returns when the first layer after measuredEpoch has ended.
func (t *trial) measure(ctx context.Context) (farmResult, error) {
	result := farmResult{farmSetup: t.farmSetup}
	quietLayer := t.params.FirstLayer(measuredEpoch) + 1
	err := t.awaitLayer(ctx, quietLayer)
	if err == nil {
		err = t.checkQuiet(ctx)
	}
	if err == nil {
		result.quiet, err = t.measureUntil(ctx, quietLayer+1, &result.memory)
	}
	if err == nil {
		result.cycle, err = t.measureUntil(ctx, quietLayer+1+cycleLayers, &result.memory)
	}
	return result, err
}

// measureUntil returns the times until a layer begins, and raises the peaks of the memory.
func (t *trial) measureUntil(ctx context.Context, layer wire.LayerID, peak *farmMemory) (farmTimes, error) {
	const samplesInLayer = 20
	atStart := t.readTimes()
	for end := t.params.Clock().Start(layer); time.Now().Before(end); {
		var node float64
		for _, p := range t.nodeProcesses() {
			node += pss(p.PID)
		}
		peak.node = max(peak.node, node)
		peak.prover = max(peak.prover, pss(t.prover.PID()))
		if err := actor.Sleep(ctx, min(t.layer/samplesInLayer, time.Until(end))); err != nil {
			return farmTimes{}, err
		}
	}
	atEnd := t.readTimes()
	used := atEnd.since(atStart)
	t.Progress("%s: until layer %d, the node has used %s, of which Postgres %s, and the prover %s", t.farmSetup, layer,
		durationText(used.node), durationText(used.postgres), durationText(used.prover))
	return used, nil
}

// nodeProcesses returns all processes of the trial, except for the hub and the prover.
func (t *trial) nodeProcesses() (all []procfs.ProcStat) {
	for _, p := range t.programs {
		if p != t.prover && p.PID() != 0 {
			all = append(all, family(p.PID())...)
		}
	}
	if t.postgresPID != 0 {
		return slices.Concat(all, family(t.postgresPID))
	}
	return all
}

// readTimes returns the CPU times since the start.
func (t *trial) readTimes() farmTimes {
	processes := t.nodeProcesses()
	byProcess := timesOf(processes)
	times := farmTimes{node: byProcess.sum(), prover: timesOf(family(t.prover.PID())).sum()}
	for _, p := range processes {
		if p.Comm == "postgres" {
			times.postgres += byProcess[p.PID]
		}
	}
	for _, p := range t.activations {
		times.activations = append(times.activations, byProcess[p.PID()])
	}
	return times
}
