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
	// node is the time of all processes but the prover. It includes the next two.
	node time.Duration
	// postgres is the time of the node's database, and verifying the time in which the node verified PoST proofs.
	postgres, verifying time.Duration
	prover              time.Duration
	// activations has the time of each process that has the service activation, without its verifying.
	activations []time.Duration
}

// withoutProofs returns the node's CPU time for everything but PoST proofs.
func (t *farmTimes) withoutProofs() time.Duration { return t.node - t.verifying }

func (t *farmTimes) since(earlier farmTimes) farmTimes {
	used := farmTimes{
		node: t.node - earlier.node, postgres: t.postgres - earlier.postgres,
		verifying: t.verifying - earlier.verifying, prover: t.prover - earlier.prover,
	}
	for i := range t.activations {
		used.activations = append(used.activations, t.activations[i]-earlier.activations[i])
	}
	return used
}

// farmMemory is the memory of a farm in bytes. The node's part has all processes but the prover.
type farmMemory struct{ node, prover float64 }

// epochCost is what a farm has used in an epoch.
type epochCost struct {
	farmTimes
	// quietestLayer is the least time of the node in one layer, without verifying. Nearly all layers of a real epoch
	// are like that, because they have no work for ATXs.
	quietestLayer time.Duration
	// memory has the peaks.
	memory farmMemory
}

// measureEpochs returns the costs of the epochs of which the result is the median.
func (t *trial) measureEpochs(ctx context.Context) (epochs []epochCost, _ error) {
	if err := t.awaitLayer(ctx, t.params.FirstLayer(firstMeasuredEpoch)); err != nil {
		return nil, err
	}
	for epoch := firstMeasuredEpoch; epoch < firstMeasuredEpoch+repeats; epoch++ {
		cost, err := t.measureEpoch(ctx, epoch)
		if err != nil {
			return nil, err
		}
		t.Progress("%s: epoch %d: %s", t.farmSetup, epoch, &cost)
		epochs = append(epochs, cost)
	}
	return epochs, nil
}

// measureEpoch is called when an epoch begins, and returns when it ends.
func (t *trial) measureEpoch(ctx context.Context, epoch wire.EpochID) (cost epochCost, _ error) {
	atStart := t.readTimes(ctx)
	last := atStart
	var layers []time.Duration
	for layer := t.params.FirstLayer(epoch); layer < t.params.FirstLayer(epoch+1); layer++ {
		if err := t.sampleMemoryUntil(ctx, layer+1, &cost.memory); err != nil {
			return cost, err
		}
		now := t.readTimes(ctx)
		layers = append(layers, now.withoutProofs()-last.withoutProofs())
		last = now
	}
	cost.farmTimes = last.since(atStart)
	cost.quietestLayer = slices.Min(layers)
	return cost, nil
}

// sampleMemoryUntil raises the peaks of the memory until a layer begins.
func (t *trial) sampleMemoryUntil(ctx context.Context, layer wire.LayerID, peak *farmMemory) error {
	const samplesInLayer = 2
	end := t.params.Clock().Start(layer)
	for time.Now().Before(end) {
		var node float64
		for _, p := range t.nodeProcesses() {
			node += pss(p.PID)
		}
		peak.node = max(peak.node, node)
		peak.prover = max(peak.prover, pss(t.prover.PID()))
		if err := actor.Sleep(ctx, min(t.layer/samplesInLayer, time.Until(end))); err != nil {
			return err
		}
	}
	return nil
}

// nodeProcesses returns all that this process has started, except for the hub and the prover.
func (t *trial) nodeProcesses() []procfs.ProcStat {
	others := timesOf(slices.Concat(family(t.hub.Members()[0].Process.PID()), family(t.prover.PID())))
	return slices.DeleteFunc(children(), func(p procfs.ProcStat) bool {
		_, isOther := others[p.PID]
		return isOther
	})
}

// readTimes returns the CPU times since the start.
func (t *trial) readTimes(ctx context.Context) farmTimes {
	processes := t.nodeProcesses()
	byProcess := timesOf(processes)
	times := farmTimes{node: byProcess.sum(), prover: timesOf(family(t.prover.PID())).sum()}
	for _, p := range processes {
		if p.Comm == "postgres" {
			times.postgres += byProcess[p.PID]
		}
	}
	for _, p := range t.activations {
		verifying := seconds(p.metrics(ctx).sum("activation_verify_seconds_total", `kind="post"`))
		times.verifying += verifying
		times.activations = append(times.activations, byProcess[p.PID()]-verifying)
	}
	return times
}
