package bootstrap

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// Deps are the dependencies. All are required.
type Deps struct {
	DB db.Tables
	// Beacon returns the beacon of an epoch, if the node has one.
	Beacon func(wire.EpochID) (wire.Beacon, bool)
	// SetBeacon replaces the beacon of an epoch.
	SetBeacon func(ctx context.Context, epoch wire.EpochID, beacon wire.Beacon) error
	// Unknown returns those ids that are no stored ATXs for an epoch. It fails if it is too early to fetch them.
	Unknown func(epoch wire.EpochID, ids []wire.ATXID) ([]wire.ATXID, error)
	// Fetch gets ATXs from peers, and reports whether all are stored.
	Fetch func(ctx context.Context, ids []wire.ATXID) (bool, error)
	// Received is called with the time from the request for a document until it was stored.
	Received func(time.Duration)
	// FailedPolls is set to the number of polls in a row that have failed.
	FailedPolls prometheus.Gauge
	// Doubted reports whether the clock may be wrong. Then no document is deleted.
	Doubted func() bool
	Clock   clock.Clock
	Log     *slog.Logger
}

// Updater polls the server. Run and Poll must be used by one goroutine at a time.
type Updater struct {
	servers Servers
	// version is the schema that documents must name.
	version string
	params  network.Params
	deps    Deps
	// jobWait is how long a poll waits for a job before it begins the next one beside it. Documents are
	// usually read one after the other, because each needs hundreds of MB.
	jobWait time.Duration
	// prunedBefore is the epoch before which documents were deleted last.
	prunedBefore wire.EpochID
	working      actor.Group
	// jobs has the results of the jobs that a poll has left running, by name, and results their last ones.
	jobs    map[string]chan error
	results map[string]error
	// lacking has, by epoch, what the last pass over a set could not fetch. Only the job for ATXs uses it.
	lacking map[wire.EpochID]lackingATXs

	failing atomic.Bool

	mu sync.Mutex
	// applied are the documents that this updater has applied, and beacons what it has set.
	applied map[string]bool
	beacons map[wire.EpochID]wire.Beacon
	// failures has the last failure of each large document, by its server and its name.
	failures map[string]failure
	// missing are the epochs with an active set whose ATXs are not all stored yet.
	missing map[wire.EpochID]bool
}

// New returns an updater.
func New(servers Servers, version string, params network.Params, deps Deps) *Updater {
	return &Updater{
		servers: servers, version: cmp.Or(version, bootstrap.Version),
		params: params, deps: deps, jobWait: min(15*time.Second, params.LayerDuration),
		jobs: make(map[string]chan error), results: make(map[string]error), applied: make(map[string]bool),
		beacons: make(map[wire.EpochID]wire.Beacon), failures: make(map[string]failure),
		missing: make(map[wire.EpochID]bool), lacking: make(map[wire.EpochID]lackingATXs),
	}
}

const pollsInLayer = 5

func (u *Updater) interval() time.Duration { return u.params.LayerDuration / pollsInLayer }

// IsFailing reports whether the last poll of Run has failed.
func (u *Updater) IsFailing() bool { return u.failing.Load() }

// Run polls five times a layer until ctx ends (spec 08 §12.1).
func (u *Updater) Run(ctx context.Context) {
	if len(u.servers.urls) == 0 {
		return
	}
	defer u.working.Join()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer u.deps.FailedPolls.Set(0)
	failed := 0 // polls in a row
	for {
		err := u.Poll(ctx)
		if ctx.Err() != nil {
			return
		}
		failed++
		if err == nil {
			failed = 0
		}
		if failed == 1 { // the server may be unavailable for long, so that one line is enough
			u.deps.Log.Warn("bootstrap update failed; retrying", telemetry.KeyErr, err)
		}
		u.deps.FailedPolls.Set(float64(failed))
		u.failing.Store(failed > 0)
		health.Of(u.deps.Log).Until(ctx).Set(failed > 2, health.Finding{
			Code: health.BeaconAtRisk, Subject: "The last {count} polls of the bootstrap server failed",
			Value: float64(failed), Err: err,
		})
		if u.deps.Clock.Sleep(ctx, u.deps.Clock.Now().Add(u.interval())) != nil {
			return
		}
	}
}

// Poll applies the documents about the required epochs: stored ones, and new ones of the server. No document that
// fails or is slow hides another.
func (u *Updater) Poll(ctx context.Context) error {
	current := u.params.Epoch(u.params.Clock().LayerAt(u.deps.Clock.Now()))
	epochs := bootstrap.RequiredEpochs(current, u.params.Epoch(u.params.EffectiveGenesis()))
	if len(epochs) == 0 {
		return nil
	}
	oldest := epochs[0]
	doubted := u.deps.Doubted()
	stored, err := u.deps.DB.Documents(ctx, oldest)
	if err != nil {
		return err
	}
	var errs []error
	for i := range stored {
		errs = append(errs, u.applyDocument(ctx, &stored[i]))
	}
	if oldest < current { // it is the least urgent
		epochs = append(epochs[1:], oldest)
	}
	for _, epoch := range epochs {
		errs = append(errs, u.askAll(ctx, epoch))
	}
	errs = append(errs, u.runJob(atxJob, func() error { u.fetchMissingATXs(ctx); return nil }))
	// A clock that may be wrong must not delete documents.
	if doubted || oldest == u.prunedBefore {
		return errors.Join(errs...)
	}
	if err = u.deps.DB.Write(ctx, func(tx db.Queries) error { return tx.DeleteDocuments(ctx, oldest) }); err == nil {
		u.prunedBefore = oldest
		u.forgetAllBut(epochs)
	}
	return errors.Join(append(errs, err)...)
}

// askAll asks each server about an epoch, because one that replies may still lack a document. It fails if all fail.
func (u *Updater) askAll(ctx context.Context, epoch wire.EpochID) error {
	var errs []error
	for _, server := range u.servers.urls {
		errs = append(errs, u.runJob(jobOf(server, epoch), func() error { return u.update(ctx, server, epoch) }))
	}
	if slices.Contains(errs, nil) {
		return nil
	}
	return errors.Join(errs...)
}

// atxJob is the name of the job that fetches ATXs.
const atxJob = "ATXs"

// jobOf returns the name of the job that downloads the documents about an epoch from a server.
func jobOf(server string, epoch wire.EpochID) string { return fmt.Sprint(server, " epoch ", epoch) }

// forgetAllBut frees the memory for the epochs that are no longer required.
func (u *Updater) forgetAllBut(required []wire.EpochID) {
	jobs := []string{atxJob}
	var documents []string
	for _, epoch := range required {
		for _, server := range u.servers.urls {
			jobs = append(jobs, jobOf(server, epoch))
		}
		documents = append(documents, bootstrap.Name(epoch, bootstrap.BeaconAndActiveSet),
			bootstrap.Name(epoch, bootstrap.BeaconOnly), bootstrap.Name(epoch, bootstrap.ActiveSetOnly))
	}
	keepOnly(u.jobs, jobs)
	keepOnly(u.results, jobs)
	u.mu.Lock()
	defer u.mu.Unlock()
	keepOnly(u.applied, documents)
	clear(u.failures)
	keepOnly(u.beacons, required)
}

func keepOnly[K comparable, V any](m map[K]V, keys []K) {
	maps.DeleteFunc(m, func(key K, _ V) bool { return !slices.Contains(keys, key) })
}

// runJob starts work, unless an earlier poll has started it and its result was not returned yet. A later poll returns
// the error of work that takes longer than jobWait. Until then the last result stands, or a server that hangs would
// seem to recover.
func (u *Updater) runJob(name string, work func() error) error {
	done := u.jobs[name]
	wait := time.Duration(0)
	if done == nil {
		done = make(chan error, 1)
		wait = u.jobWait
		u.jobs[name] = done
		u.working.Spawn(func() { done <- actor.Safely(work) })
	}
	if len(done) > 0 { // a result that is ready must not lose the select to a timeout of zero
		wait = u.jobWait
	}
	select {
	case err := <-done:
		delete(u.jobs, name)
		u.results[name] = err
	case <-time.After(wait):
	}
	return u.results[name]
}

// update downloads the documents about an epoch: the one with both parts, or else the two others.
func (u *Updater) update(ctx context.Context, server string, epoch wire.EpochID) error {
	found, errBoth := u.obtain(ctx, server, epoch, bootstrap.BeaconAndActiveSet)
	if found {
		return nil
	}
	_, errBeacon := u.obtain(ctx, server, epoch, bootstrap.BeaconOnly)
	_, errSet := u.obtain(ctx, server, epoch, bootstrap.ActiveSetOnly)
	return errors.Join(errBoth, errBeacon, errSet)
}

// store stores a downloaded document, and applies it.
func (u *Updater) store(ctx context.Context, name string, document *bootstrap.Document) error {
	d := &db.Document{Name: name, Epoch: document.Epoch, Beacon: document.Beacon}
	if document.Size > 0 { // peers request it by its hash
		d.ActiveSet = new(document.Hash())
		set := db.ActiveSet{ID: *d.ActiveSet, Epoch: d.Epoch, Size: document.Size}
		if err := u.deps.DB.InsertActiveSet(ctx, set, db.NoPeer, document.Set); err != nil {
			return err
		}
	}
	if err := u.deps.DB.Write(ctx, func(tx db.Queries) error { return tx.InsertDocument(ctx, d) }); err != nil {
		return err
	}
	u.deps.Log.Info("bootstrap document received", telemetry.KeyEpoch, d.Epoch, "beacon", d.Beacon,
		"activations", document.Size)
	return u.applyDocument(ctx, d)
}

// applyDocument sets the beacon of a stored document, and marks its ATXs to be fetched. A repeat does nothing.
func (u *Updater) applyDocument(ctx context.Context, d *db.Document) error {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.applied[d.Name] {
		return nil
	}
	if d.ActiveSet != nil {
		u.missing[d.Epoch] = true
	}
	err := u.setBeacon(ctx, d.Epoch, d.Beacon)
	u.applied[d.Name] = err == nil
	return err
}

// setBeacon does nothing for a zero beacon, or for a repeat. The caller holds the lock.
func (u *Updater) setBeacon(ctx context.Context, epoch wire.EpochID, beacon wire.Beacon) error {
	if beacon == (wire.Beacon{}) || u.beacons[epoch] == beacon {
		return nil
	}
	if err := u.deps.SetBeacon(ctx, epoch, beacon); err != nil {
		return err
	}
	u.beacons[epoch] = beacon
	return nil
}
