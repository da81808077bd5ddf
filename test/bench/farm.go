package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/app/testnet"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// measuredEpoch is the first epoch in which identities do all their duties. They register in epoch 0, and publish their
// first ATXs in epoch 1.
const measuredEpoch wire.EpochID = 2

// FarmOptions describe a run of Farm.
type FarmOptions struct {
	// Program and GoSpacemesh are the paths of the two programs. The second one may be empty.
	Program, GoSpacemesh string
	// Identities has the sizes of the farms.
	Identities []int
	// Replicas has the numbers of replicas of activation with which Smeshery runs each farm. Without any, the node is
	// one process.
	Replicas []int
	// Layer is the duration of a layer.
	Layer time.Duration
	// Retain leaves the temporary directory of the nodes.
	Retain bool
	// Progress receives lines about what the run does.
	Progress func(format string, args ...any)
}

// farmSetup says what runs a farm.
type farmSetup struct {
	// program is one of the two names.
	program    string
	identities int
	// replicas is the number of processes of activation; 0 if the node is one process.
	replicas       int
	layer          time.Duration
	layersPerEpoch int
	// disks is the number of directories that have the PoST data; 0 is one.
	disks int
}

// setups returns all that are to be measured, those of one size in a row.
func (o *FarmOptions) setups() (all []farmSetup) {
	for _, identities := range o.Identities {
		ours := farmSetup{program: smeshery, identities: identities, layer: o.Layer, layersPerEpoch: farmLayersPerEpoch}
		if o.GoSpacemesh != "" {
			theirs := ours
			theirs.program = goSpacemesh
			all = append(all, theirs)
		}
		if len(o.Replicas) == 0 {
			all = append(all, ours)
		}
		for _, replicas := range o.Replicas {
			split := ours
			split.replicas = replicas
			all = append(all, split)
		}
	}
	return all
}

// Farm lets nodes run identities through whole epochs. They run side by side, so that they share the noise of the
// machine. It returns the tables of those that have finished. A node fails unless it publishes all ATXs, and all its
// identities earn.
func Farm(ctx context.Context, o FarmOptions) (tables string, err error) {
	err = o.inTemporaryDir(func(dir string) error {
		results, err := o.runTrials(ctx, dir)
		tables = farmTables(results)
		return err
	})
	return tables, err
}

// inTemporaryDir calls run with a directory for the nodes.
func (o *FarmOptions) inTemporaryDir(run func(dir string) error) (err error) {
	if err := hostos.RequireLinux("the benchmark"); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "smeshery-farm-")
	if err != nil {
		return err
	}
	if !o.Retain {
		defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	}
	if err := os.Chmod(dir, 0o711); err != nil { // Postgres may run as another user
		return err
	}
	o.Progress("the nodes and their logs are in %s", dir)
	return run(dir)
}

// runTrials starts one trial after the other, so that their PoETs take turns, and their hubs choose different ports.
func (o *FarmOptions) runTrials(ctx context.Context, dir string) (finished []farmResult, _ error) {
	setups := o.setups()
	results, failures := make([]farmResult, len(setups)), make([]error, len(setups))
	var trials actor.Group
	for i, setup := range setups {
		t := &trial{FarmOptions: o, farmSetup: setup, dir: filepath.Join(dir, fmt.Sprint(i+1))}
		hubRuns := make(chan struct{})
		trials.Spawn(func() { results[i], failures[i] = t.run(ctx, hubRuns) })
		<-hubRuns
		_ = actor.Sleep(ctx, 3*setup.poetRound()) // the trials check ctx
	}
	trials.Join()
	for i, err := range failures {
		if err == nil {
			finished = append(finished, results[i])
		} else {
			failures[i] = fmt.Errorf("%s: %w", setups[i], err)
		}
	}
	return finished, errors.Join(failures...)
}

// trial is one node with its farm, in a network of its own.
type trial struct {
	*FarmOptions
	farmSetup
	dir string

	// hub is the rest of the network: a node without identities, which is also the PoET and the bootstrap server.
	hub    *testnet.Network
	params *network.Params
	keys   []wire.NodeID
	// console is the address of the node's console; empty if it has none.
	console string

	// prover has the PoST data. activations are the processes that have the keys, if Smeshery runs the farm.
	prover      *program
	activations []*program
	// programs has all processes that spawn has started, and postgresPID is the server of a split node.
	programs    []*program
	postgresPID int
	// stops end what was started, in the order of the starts.
	stops []func()
	// fail ends the trial.
	fail func(error)
}

func (t *trial) in(names ...string) string { return filepath.Join(t.dir, filepath.Join(names...)) }

// run closes hubRuns when the network has started, or has failed to.
func (t *trial) run(ctx context.Context, hubRuns chan<- struct{}) (_ farmResult, err error) {
	t.Progress("%s: starting, with layers of %s", t.farmSetup, t.layer)
	ctx, t.fail = context.WithCancelCause(ctx)
	defer func() {
		if cause := context.Cause(ctx); cause != nil {
			err = cause
		}
		t.stop()
	}()
	err = t.startHub(ctx, t.preparation())
	close(hubRuns)
	for _, step := range []func(context.Context) error{t.createFarm, t.startNode} {
		if err == nil {
			err = step(ctx)
		}
	}
	if err != nil {
		return farmResult{}, err
	}
	result, err := t.measure(ctx)
	if err != nil {
		return farmResult{}, err
	}
	return result, t.checkDuties(ctx)
}

func (t *trial) stop() {
	for i := len(t.stops) - 1; i >= 0; i-- {
		t.stops[i]()
	}
	t.fail(errEnded)
}

// startHub creates the network, which go-spacemesh can join. Its genesis follows after a time of preparation.
func (t *trial) startHub(ctx context.Context, preparation time.Duration) error {
	file := t.in("network.json")
	if err := errors.Join(os.MkdirAll(t.dir, 0o711), writeJSON(file, t.hubSettings())); err != nil {
		return err
	}
	// With only one node, the path of go-spacemesh merely selects its rules.
	o := testnet.Options{
		Preset: network.FastnetName, Nodes: 1, Config: file, GoSpacemesh: goSpacemesh, Preparation: preparation,
	}
	plan, err := testnet.LoadPlan(ctx, t.in("hub"), o)
	if err != nil {
		return err
	}
	exited := func(format string, args ...any) { t.fail(fmt.Errorf(format, args...)) }
	if t.hub, err = testnet.Start(ctx, t.in("hub"), t.Program, plan, exited); err != nil {
		return err
	}
	t.stops = append(t.stops, t.hub.Stop)
	t.params = t.hub.Params()
	return nil
}

// awaitLayer returns when a layer begins.
func (t *trial) awaitLayer(ctx context.Context, layer wire.LayerID) error {
	return actor.Sleep(ctx, time.Until(t.params.Clock().Start(layer)))
}
