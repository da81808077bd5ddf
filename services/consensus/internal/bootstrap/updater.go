package bootstrap

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/proposal/setstream"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// Config has the source of documents.
type Config struct {
	// URL is that of the server; empty disables updates.
	URL string
	// Version is the schema of documents; empty is bootstrap.Version.
	Version string
}

// Deps are the dependencies. All are required.
type Deps struct {
	DB db.Tables
	// SetBeacon replaces the beacon of an epoch.
	SetBeacon func(ctx context.Context, epoch wire.EpochID, beacon wire.Beacon) error
	// Fetch gets ATXs from peers, unless they are stored.
	Fetch func(ctx context.Context, ids []wire.ATXID) error
	Clock clock.Clock
	Log   *slog.Logger
}

// Updater polls the server. It must be used by one goroutine at a time.
type Updater struct {
	cfg    Config
	params network.Params
	deps   Deps
	client http.Client
	// applied are the documents that this updater has applied.
	applied map[string]bool
	// missing are the epochs with an active set whose ATXs are not all stored yet.
	missing map[wire.EpochID]bool
}

const (
	requestTimeout = 30 * time.Second
	// maxDocument allows an active set of 800,000 ATXs.
	maxDocument = 64 << 20
)

// New returns an updater.
func New(cfg Config, params network.Params, deps Deps) *Updater {
	if cfg.Version == "" {
		cfg.Version = bootstrap.Version
	}
	return &Updater{
		cfg: cfg, params: params, deps: deps, client: http.Client{Timeout: requestTimeout},
		applied: make(map[string]bool), missing: make(map[wire.EpochID]bool),
	}
}

// Run polls five times a layer until ctx ends (spec 08 §12.1).
func (u *Updater) Run(ctx context.Context) {
	if u.cfg.URL == "" {
		return
	}
	interval := u.params.LayerDuration / 5
	for failing := false; ; {
		err := u.Poll(ctx)
		if ctx.Err() != nil {
			return
		}
		// The server may be unavailable for long, so that one line is enough.
		if err != nil && !failing {
			u.deps.Log.Warn("bootstrap update failed; retrying", telemetry.KeyErr, err)
		}
		failing = err != nil
		if u.deps.Clock.Sleep(ctx, u.deps.Clock.Now().Add(interval)) != nil {
			return
		}
	}
}

// Poll applies the documents about the required epochs: stored ones, and new ones of the
// server. The first error ends it.
func (u *Updater) Poll(ctx context.Context) error {
	current := u.params.Epoch(u.params.Clock().LayerAt(u.deps.Clock.Now()))
	epochs := bootstrap.RequiredEpochs(current, u.params.Epoch(u.params.EffectiveGenesis()))
	if len(epochs) == 0 {
		return nil
	}
	stored, err := u.deps.DB.Documents(ctx, epochs[0])
	if err != nil {
		return err
	}
	for i := range stored {
		if err := u.use(ctx, &stored[i]); err != nil {
			return err
		}
	}
	for _, epoch := range epochs {
		if err := u.update(ctx, epoch); err != nil {
			return err
		}
	}
	u.fetch(ctx)
	return u.deps.DB.Write(ctx, func(tx db.Queries) error { return tx.DeleteDocuments(ctx, epochs[0]) })
}

// update downloads the documents about an epoch: the one with both parts, or the two others.
func (u *Updater) update(ctx context.Context, epoch wire.EpochID) error {
	found, err := u.download(ctx, epoch, bootstrap.BeaconAndActiveSet)
	if found || err != nil {
		return err
	}
	if _, err = u.download(ctx, epoch, bootstrap.BeaconOnly); err == nil {
		_, err = u.download(ctx, epoch, bootstrap.ActiveSetOnly)
	}
	return err
}

func (u *Updater) download(ctx context.Context, epoch wire.EpochID, kind bootstrap.Suffix) (found bool, err error) {
	if u.applied[bootstrap.Name(epoch, kind)] {
		return true, nil
	}
	url := bootstrap.URL(u.cfg.URL, epoch, kind)
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
	if err != nil {
		return false, err
	}
	reply, err := u.client.Do(r)
	if err != nil {
		return false, err
	}
	defer func() { _ = reply.Body.Close() }()
	raw, err := io.ReadAll(io.LimitReader(reply.Body, maxDocument+1))
	switch {
	case err != nil:
		return false, fmt.Errorf("%s: %w", url, err)
	case reply.StatusCode == http.StatusNotFound || len(raw) == 0:
		return false, nil
	case len(raw) > maxDocument:
		return false, fmt.Errorf("%s: more than %d bytes", url, maxDocument)
	}
	if err := u.apply(ctx, bootstrap.Name(epoch, kind), raw); err != nil {
		return false, fmt.Errorf("%s: %w", url, err)
	}
	return true, nil
}

// apply validates and stores a downloaded document, and acts on it.
func (u *Updater) apply(ctx context.Context, name string, raw []byte) error {
	update, err := bootstrap.Parse(raw, u.cfg.Version)
	if err != nil {
		return err
	}
	d := &db.Document{Name: name, Epoch: update.Epoch, Beacon: update.Beacon}
	set := wire.EpochActiveSet{Epoch: update.Epoch, Set: sorted(update.ActiveSet)}
	if len(set.Set) > 0 {
		d.ActiveSet = new(set.Hash())
		stored := db.ActiveSet{ID: *d.ActiveSet, Epoch: set.Epoch, Size: len(set.Set)}
		if err := u.deps.DB.InsertActiveSet(ctx, stored, "", setstream.Of(set.Set)); err != nil {
			return err
		}
	}
	err = u.deps.DB.Write(ctx, func(tx db.Queries) error { return tx.InsertDocument(ctx, d) })
	if err != nil {
		return err
	}
	u.deps.Log.Info("bootstrap document received", telemetry.KeyEpoch, d.Epoch, "beacon", d.Beacon,
		"activations", len(set.Set))
	return u.use(ctx, d)
}

// use sets the beacon of a stored document, and marks its ATXs to be fetched. A repeat does
// nothing.
func (u *Updater) use(ctx context.Context, d *db.Document) error {
	if u.applied[d.Name] {
		return nil
	}
	if d.Beacon != (wire.Beacon{}) {
		if err := u.deps.SetBeacon(ctx, d.Epoch, d.Beacon); err != nil {
			return err
		}
	}
	if d.ActiveSet != nil {
		u.missing[d.Epoch] = true
	}
	u.applied[d.Name] = true
	return nil
}

// fetch gets the ATXs of active sets. What fails is repeated at the next poll.
func (u *Updater) fetch(ctx context.Context) {
	for epoch := range u.missing {
		set, err := u.deps.DB.BootstrapSet(ctx, epoch)
		if set != nil {
			err = u.deps.DB.ActiveSetIDs(ctx, set.ID, func(ids []wire.ATXID) error { return u.deps.Fetch(ctx, ids) })
		}
		if err != nil {
			u.deps.Log.Debug("fetching ATXs of a bootstrap document failed; retrying", telemetry.KeyEpoch, epoch,
				telemetry.KeyErr, err)
			continue
		}
		delete(u.missing, epoch)
	}
}

func sorted(set []wire.ATXID) []wire.ATXID {
	set = slices.Clone(set)
	slices.SortFunc(set, func(a, b wire.ATXID) int { return bytes.Compare(a[:], b[:]) })
	return set
}
