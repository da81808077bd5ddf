package workerlistener

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/post/enrollment"
)

//go:embed sql/*.sql
var sqlFiles embed.FS

var statement = store.MustLoadStatements(sqlFiles).Named

const (
	// repairInterval is how often a replica merges the lists without a notification.
	repairInterval = 15 * time.Second
	// syncPause is the least time between two merges, which unknown clients can request.
	syncPause   = 200 * time.Millisecond
	syncTimeout = 5 * time.Second
)

// listChanged notifies the replicas of a new entry.
var listChanged = contract.NewRows(contract.ActivationService, contract.FeedEnrollments)

// followList adopts the changes of other replicas until ctx ends.
func (l *Listener) followList(ctx context.Context) error {
	var changed actor.Signal
	if _, err := bus.Wake(ctx, l.deps.Bus, listChanged, changed.Notify); err != nil {
		return err
	}
	for range changed.Every(ctx, repairInterval) {
		health.Report(ctx, l.deps.Log, "merging the list of workers", l.sync(ctx))
	}
	return nil
}

// sync returns after a merge of the registry with the table that began after the call. Concurrent calls share it.
func (l *Listener) sync(ctx context.Context) error {
	called := time.Now()
	l.syncing.Lock()
	defer l.syncing.Unlock()
	if l.lastSync.After(called) {
		return l.lastSyncErr
	}
	// The other callers need the result, even if this one leaves.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), syncTimeout)
	defer cancel()
	_ = actor.Sleep(ctx, time.Until(l.lastSync.Add(syncPause))) // the timeout is much longer
	l.lastSync = time.Now()
	l.lastSyncErr = l.merge(ctx)
	return l.lastSyncErr
}

func (l *Listener) merge(ctx context.Context) error {
	stored, err := l.deps.DB.Exec(ctx, statement("store_newer"), l.registry.Entries())
	if err != nil {
		return fmt.Errorf("store the list of workers: %w", err)
	}
	if stored.RowsAffected() > 0 {
		_ = bus.Notify(l.deps.Bus, listChanged, contract.None{}) // the other replicas also poll
	}
	var shared map[string]enrollment.Entry
	if err := l.deps.DB.QueryRow(ctx, statement("list")).Scan(&shared); err != nil {
		return fmt.Errorf("read the list of workers: %w", err)
	}
	err = l.registry.Merge(shared)
	l.merged.Store(new(time.Now()))
	l.server.DisconnectUnlisted()
	return err
}

var errListOutdated = errors.New("this replica cannot read the worker list from Postgres")

// ready returns an error while this replica cannot serve the queue, or could have missed a revocation.
func (l *Listener) ready() error {
	merged := l.merged.Load()
	if merged == nil || time.Since(*merged) > 2*repairInterval || l.deps.IsCutOff() {
		return errListOutdated
	}
	return l.deps.Bus.Ready()
}
