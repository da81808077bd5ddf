package monitor

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/fvbommel/sortorder"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/tags"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// farmRows is everything from which a FarmView is computed. Its rows are from one snapshot of the database.
type farmRows struct {
	network    *network.Params
	schedules  schedule.Set
	standalone bool
	now        time.Time
	earnings   *earnings
	// endedActions identifies the actions of operators that these rows reflect.
	endedActions int64

	// steps has an entry for each identity, in the natural order of the names.
	steps     []activation.IdentityStep
	details   []activation.LocalDetails
	scheduled map[wire.NodeID]activation.IdentitySchedule
	tags      map[wire.NodeID]tags.Set
	keyCopies activation.KeyCopies
	backups   []activation.BackupResult
	// keys has the identities whose key at least one running activation has.
	keys                map[wire.NodeID]bool
	incidents           []activation.Incident
	refusedPostServices []activation.UnknownPostService

	tasks   []activation.Task
	workers []activation.Worker
	disks   []farm.Disk
	// servers has the access of the servers that were ever invited or revoked.
	servers map[string]enrollment.Server
	// stopped has the workers that were stopped in order. It is read only if some disk has no running worker.
	stopped []activation.Worker
	// probed has what the gateway has last found at the addresses of silent workers. It is not from the database.
	probed probeResults
	// measured has the speeds of the disks, by name.
	measured map[string]farm.Measured
	// datasets has only the data that needs a decision, or whose key is missing.
	datasets []farm.Dataset
}

func (r *farmRows) read(ctx context.Context, q store.Querier) (err error) {
	if r.endedActions, err = activation.EndedActions(ctx, q); err != nil {
		return err
	}
	if err := r.readIdentities(ctx, q); err != nil {
		return err
	}
	if err := r.readWork(ctx, q); err != nil {
		return err
	}
	return r.readDatasets(ctx, q)
}

// readIdentities reads all that activation stores about the local identities.
func (r *farmRows) readIdentities(ctx context.Context, q store.Querier) (err error) {
	if r.steps, err = activation.Steps(ctx, q); err != nil {
		return err
	}
	if r.details, err = activation.AllLocalDetails(ctx, q); err != nil {
		return err
	}
	if r.scheduled, err = activation.Schedules(ctx, q); err != nil {
		return err
	}
	if r.tags, err = activation.Tags(ctx, q); err != nil {
		return err
	}
	if r.keyCopies, err = activation.CountKeys(ctx, q); err != nil {
		return err
	}
	if r.backups, err = activation.RecentBackups(ctx, q); err != nil {
		return err
	}
	firstEpochWithBallots := r.network.Epoch(r.network.EffectiveGenesis() + 1)
	if r.incidents, err = activation.Incidents(ctx, q, firstEpochWithBallots); err != nil {
		return err
	}
	if r.refusedPostServices, err = activation.UnknownPostServices(ctx, q); err != nil {
		return err
	}
	r.keys = r.keyCopies.Any()
	r.addMissingSteps()
	return nil
}

func (r *farmRows) readWork(ctx context.Context, q store.Querier) (err error) {
	if r.tasks, err = activation.RecentTasks(ctx, q); err != nil {
		return err
	}
	if r.workers, err = activation.Workers(ctx, q); err != nil {
		return err
	}
	slices.SortStableFunc(r.workers, func(a, b activation.Worker) int {
		return sortorder.NaturalCompare(a.Place, b.Place)
	})
	if r.disks, err = activation.Disks(ctx, q, nil); err != nil {
		return err
	}
	if err := r.readServers(ctx, q); err != nil {
		return err
	}
	if slices.ContainsFunc(r.disks, func(disk farm.Disk) bool { return !disk.WorkerRuns }) {
		if r.stopped, err = activation.StoppedWorkers(ctx, q); err != nil {
			return err
		}
	}
	r.measured, err = activation.Measurements(ctx, q)
	return err
}

func (r *farmRows) readServers(ctx context.Context, q store.Querier) error {
	stored, err := activation.Enrollments(ctx, q)
	if err != nil {
		return err
	}
	var entries map[string]enrollment.Entry
	err = json.Unmarshal(stored, &entries)
	r.servers = enrollment.Servers(entries, r.now)
	return err
}

func (r *farmRows) readDatasets(ctx context.Context, q store.Querier) error {
	unsettled, err := activation.Unsettled(ctx, q)
	if err != nil {
		return err
	}
	keyless, err := activation.Keyless(ctx, q)
	if err != nil {
		return err
	}
	r.datasets, err = activation.Datasets(ctx, q, append(unsettled, keyless...))
	return err
}

// addMissingSteps gives a step to each identity that has a key file but no stored step. Such an identity was just
// imported, or it is retired and its key is not loaded. The Kubernetes operator must see it in both cases.
func (r *farmRows) addMissingSteps() {
	hasStep := make(map[wire.NodeID]bool, len(r.steps))
	for i := range r.steps {
		hasStep[r.steps[i].Node] = true
	}
	for i := range r.details {
		details := &r.details[i]
		if hasStep[details.Node] || details.KeyFile == "" {
			continue
		}
		step := activation.IdentityStep{Node: details.Node, Name: details.KeyFile, Step: activation.StepPending}
		if signingState := details.Signing.State(); !signingState.Works() {
			step.Step = activation.Step(signingState) // halted or retired
			step.Message = details.Signing.Message()
		}
		r.steps = append(r.steps, step)
	}
	slices.SortFunc(r.steps, func(a, b activation.IdentityStep) int {
		return cmp.Or(sortorder.NaturalCompare(a.Name, b.Name), bytes.Compare(a.Node[:], b.Node[:]))
	})
}

// isKeyMissing reports whether no running activation has an identity's key. While no activation runs it is false,
// because that is another problem.
func (r *farmRows) isKeyMissing(id wire.NodeID) bool { return r.keyCopies.Replicas > 0 && !r.keys[id] }

// isWorkerUp reports whether a worker that was last seen at some time still counts as running.
func (r *farmRows) isWorkerUp(seen time.Time) bool { return r.now.Sub(seen) <= contract.WorkerTimeout }

// justHappened reports whether an event is younger than the timeout of workers. Its time may be nil.
func (r *farmRows) justHappened(at *time.Time) bool {
	return at != nil && r.now.Sub(*at) < contract.WorkerTimeout
}

// labels returns the number of labels in some units.
func (r *farmRows) labels(units uint32) uint64 { return uint64(units) * r.network.Post.LabelsPerUnit }

func (r *farmRows) unitBytes() uint64 { return r.labels(1) * post.LabelSize }

// farmOf returns the input with which package inventory decides about the data on some disks.
func (r *farmRows) farmOf(disks []farm.Disk) *inventory.Farm {
	epoch := r.network.LayerDuration * time.Duration(r.network.LayersPerEpoch)
	return &inventory.Farm{Disks: disks, Now: r.now, Unit: r.unitBytes(), Epoch: epoch}
}

// dryRun places the requests of a state on some disks, which may differ from the real ones.
func (r *farmRows) dryRun(state *farm.State, disks []farm.Disk) farm.Result {
	assumed := *state
	assumed.Disks = disks
	assumed.Now = r.now
	assumed.Unit = r.unitBytes()
	assumed.Outlook = &outlook.Node{Network: r.network, Schedules: r.schedules}
	return farm.Place(&assumed)
}
