package guard

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

// Reconcile repairs copies of records that differ, and has identities listen. Call it at the start, after Add, and
// every few seconds. synced states that the peers agree with the clock, and that the node has all their ATXs,
// including the current epoch.
func (g *Guard) Reconcile(ctx context.Context, synced bool) error {
	g.reconciling.Lock()
	defer g.reconciling.Unlock()
	if synced {
		g.reopenFutureLayers()
	}
	err := g.verifyIfDatabaseChanged(ctx)
	if err == nil {
		err = g.repair(ctx, synced)
	}
	if err != nil {
		return fmt.Errorf("reconcile signing records: %w", err)
	}
	return nil
}

// verifyIfDatabaseChanged runs verify unless it has run with the database in this place and incarnation.
func (g *Guard) verifyIfDatabaseChanged(ctx context.Context) error {
	place, verifiedPlace, err := g.databasePlace(ctx, g.deps.DB)
	if err != nil {
		return err
	}
	incarnation, err := g.incarnation(ctx, g.deps.DB)
	if err != nil {
		return err
	}
	if place == verifiedPlace && g.hasVerified(incarnation) {
		return nil
	}
	return g.verify(ctx)
}

// DiskWait returns for how long the guard has been waiting for its disk. A wait for Postgres does not count.
func (g *Guard) DiskWait() time.Duration { return g.journal.Busy() }

// summary is a record with a digest in place of its marks.
type summary struct {
	id            wire.NodeID
	reason        signing.Reason
	since, digest int64
}

func (g *Guard) summaries(ctx context.Context) ([]summary, error) {
	return store.Query[summary](ctx, g.deps.DB, statement("summaries")).Into(func(s *summary) []any {
		return []any{&s.id, &s.reason, &s.since, &s.digest}
	}).All()
}

// repair merges the copies of the records that differ, and activates the identities that have listened long enough.
func (g *Guard) repair(ctx context.Context, synced bool) error {
	differ, listening, err := g.compareIfChanged(ctx)
	if errors.Is(err, errUnverified) {
		if err := g.verify(ctx); err != nil {
			return err
		}
		differ, listening, err = g.compareIfChanged(ctx)
	}
	if err != nil {
		return err
	}
	if len(differ) > 0 && g.cfg.replicated() {
		if differ, err = g.copyRowsToJournal(ctx, differ); err != nil {
			return err
		}
	}
	if len(differ) > 0 {
		onlyMerge := operation{decide: func(*change) error { return nil }} // every operation merges both copies
		if err := g.update(ctx, differ, onlyMerge); err != nil {
			return err
		}
	}
	return g.listen(ctx, listening, synced)
}

// copyRowsToJournal copies to the journal what other replicas have signed, and returns the identities whose rows need a
// repair. It locks no row, so that a replica whose disk is slow delays no other one.
func (g *Guard) copyRowsToJournal(ctx context.Context, ids []wire.NodeID) (behind []wire.NodeID, err error) {
	c, err := readRows(ctx, g.deps.DB, "read_records", ids)
	if err != nil {
		return nil, err
	}
	err = g.journal.Update(ctx, func(tx *journal.Tx) error {
		for _, id := range ids {
			at, hasRow := c.index[id]
			if !hasRow {
				behind = append(behind, id)
				continue
			}
			e := &c.entries[at]
			e.file = tx.Get(id)
			tx.Put(id, &e.row) // it merges, so the journal loses nothing
			if e.merged() != e.row {
				behind = append(behind, id)
			}
		}
		return nil
	})
	return behind, err
}

// compare returns the identities whose copies differ, and those with a key that are listening. It locks no row.
func (g *Guard) compare(ctx context.Context) (differ []wire.NodeID, listening []summary, err error) {
	rows, err := g.summaries(ctx)
	if err != nil {
		return nil, nil, err
	}
	byID := make(map[wire.NodeID]summary, len(rows))
	for _, id := range g.All() {
		byID[id] = summary{} // it differs from every record, so that each key gets a row
	}
	for _, row := range rows {
		byID[row.id] = row
	}
	err = g.journal.Update(ctx, func(tx *journal.Tx) error {
		if !tx.InPlace() {
			return errUnverified
		}
		for id := range tx.Identities() {
			if _, ok := byID[id]; !ok {
				byID[id] = summary{}
			}
		}
		differ, listening = g.compareWithJournal(tx, byID)
		return nil
	})
	return differ, listening, err
}

// compareWithJournal returns the identities whose row differs from the journal, and the listening ones with a key.
func (g *Guard) compareWithJournal(
	tx *journal.Tx, rows map[wire.NodeID]summary,
) (differ []wire.NodeID, listening []summary) {
	var marks []byte
	for id, row := range rows {
		record := tx.Get(id)
		marks = record.AppendMarks(marks[:0])
		file := summary{id: id, reason: record.Reason, since: record.Since, digest: digestOf(marks)}
		if file != row {
			differ = append(differ, id)
		}
		if record.State() == signing.Listening && g.HasKey(id) {
			listening = append(listening, file)
		}
	}
	return differ, listening
}
